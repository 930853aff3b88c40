//! Sums up runs, and keeps what is known about their findings.
//!
//! | File | Contents |
//! |---|---|
//! | `scoring` | judges the runs of a graded submission by a policy |
//! | `rate` | the confidence bound of a failure rate |
//! | `histogram` | a compact histogram |
//! | `summary` | sums up all runs of a campaign |
//! | `worst` | the runs with the most heartbeats and the longest elections |
//! | `symptoms` | counts the findings of a campaign by kind |
//! | `diagnosis` | what is known about the cause of a finding, and how a campaign keeps it |
//! | `duty` | what a step has to do |
//! | `identity` | whether two findings are the same problem |
//! | `piece` | what a student may not have written yet |
//! | `blindness` | which rules were blind |
//! | `cause` | what failed runs have in common |
//! | `groups` | sums up the symptoms by cause and by rule |
//! | `location` | a source line of a finding |

mod blindness;
pub(super) mod cause;
pub(super) mod diagnosis;
pub(super) mod duty;
pub(super) mod groups;
pub(super) mod histogram;
pub(super) mod identity;
pub(super) mod location;
pub(super) mod piece;
pub(super) mod rate;
pub(super) mod scoring;
pub(super) mod summary;
pub(super) mod symptoms;
pub(super) mod worst;
