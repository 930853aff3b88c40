//! Sums up runs, and finds the mistakes behind their failures.
//!
//! | File | Contents |
//! |---|---|
//! | `scoring` | judges the runs of a graded submission by a policy |
//! | `rate` | the confidence bound of a failure rate |
//! | `histogram` | a compact histogram |
//! | `summary` | sums up all runs of a campaign |
//! | `symptoms` | counts the findings of a campaign by kind |
//! | `diagnosis` | the mistakes behind the symptoms, in the order in which to fix them |
//! | `piece` | what a student may not have written yet |
//! | `blindness` | which rules were blind |
//! | `fixes` | compares these mistakes with those of the last campaign |
//! | `cause` | what failed runs have in common |
//! | `groups` | sums up the symptoms by cause and by rule |
//! | `location` | the source lines of findings, and how a campaign keeps them |

mod blindness;
pub(super) mod cause;
pub(super) mod diagnosis;
pub(super) mod fixes;
pub(super) mod groups;
pub(super) mod histogram;
pub(super) mod location;
pub(super) mod piece;
pub(super) mod rate;
pub(super) mod scoring;
pub(super) mod summary;
pub(super) mod symptoms;
