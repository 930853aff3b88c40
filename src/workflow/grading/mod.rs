//! The steps of `raftlab grade` around the runs themselves.
//!
//! | file | content |
//! |---|---|
//! | `intake` | the hand-ins |
//! | `labs`, `starter` | what is graded; `--write-lab` |
//! | `policy` | what costs points |
//! | `libraries` | `--download-libraries` |
//! | `plan` | from the arguments to a class |
//! | `progress` | a bar, or lines for a log |
//! | `tools`, `place`, `self_check` | the compilers, and whether they work |
//! | `secret` | the seed of secret runs |
//! | `earlier` | grades that are already in the folder |
//! | `regrade`, `changes` | `--resume` without hand-ins; which scores a command changes |
//! | `student` | `--student` and `--adjust` |
//! | `merge` | `raftlab merge` for grades |
//! | `files`, `diagrams` | the results |
//! | `folder` | the folder for the grades |
//! | `task` | the work of the processes that compile and run a submission |

mod changes;
pub(crate) mod diagrams;
pub(crate) mod earlier;
pub(crate) mod files;
pub(crate) mod folder;
pub(crate) mod intake;
pub(crate) mod labs;
pub(crate) mod libraries;
pub(crate) mod merge;
pub(crate) mod place;
pub(crate) mod plan;
pub(crate) mod policy;
pub(crate) mod progress;
pub(crate) mod regrade;
pub(crate) mod secret;
pub(crate) mod self_check;
pub(crate) mod starter;
mod student;
pub(crate) mod task;
pub(crate) mod tools;
