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
//! | `merge` | `raftlab merge` for grades |
//! | `files`, `diagrams` | the results |
//! | `folder` | the folder for the grades |
//! | `task` | the work of the processes that compile and run a submission |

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
pub(crate) mod secret;
pub(crate) mod self_check;
pub(crate) mod starter;
pub(crate) mod task;
pub(crate) mod tools;
