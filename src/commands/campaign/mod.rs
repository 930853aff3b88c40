//! What `raftlab test`, `check` and `gate` share. A *campaign* is all the runs of one such command.
//!
//! | File | Contents |
//! |---|---|
//! | `args`, `resolve`, `plan` | The shared options, and the plan that they become |
//! | `until_new`, `thresholds` | `--until-new`, and the file that says how much worse a metric may become |
//! | `steps` | Prepares a campaign, opens its directory, and finishes it |
//! | `recorder`, `results` | Store each run, and pass it on to the reporter |
//! | `estimate` | How long a campaign will take |
//! | `locate`, `early_report` | Diagnose the findings, at the end or while the runs go on |
//! | `executions` | Which lines some runs executed |
//! | `experiment` | Reruns a failed test of a service with the reference Raft |
//! | `history` | Reads and stores the problem history |
//! | `revisit`, `again`, `fixes` | Rerun earlier problems, and decide whether they are fixed |

pub(crate) mod again;
pub(crate) mod args;
pub(super) mod early_report;
pub(crate) mod estimate;
pub(crate) mod executions;
pub(crate) mod experiment;
mod fixes;
pub(crate) mod history;
pub(crate) mod locate;
pub(crate) mod plan;
pub(crate) mod recorder;
pub(crate) mod resolve;
pub(crate) mod results;
pub(crate) mod revisit;
pub(crate) mod steps;
pub(crate) mod thresholds;
pub(crate) mod until_new;
