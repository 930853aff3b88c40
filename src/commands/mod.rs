//! One directory for each command except `grade`. A command's options are in the `args.rs` of its directory.
//!
//! These modules are not commands, but what several commands share:
//!
//! | Module | Contents |
//! |---|---|
//! | `campaign` | The arguments, the plan and the steps of `test`, `check` and `gate` |
//! | `conclusion` | Their summary, their reports and their exit code |
//! | `single_run` | The run that `replay`, `shrink` and `view` repeat |
//! | `open_problems` | The problems of the last results, which have numbers, and the earlier ones |
//! | `queries` | `replay --writes`, `--code`, `--line` and `--goroutines`, which `view` also uses |
//! | `traces` | Finds stored traces for `grep` and `show`, and filters their lines |
//! | `colour` | `--color` |

pub(crate) mod campaign;
pub(crate) mod check;
pub(crate) mod clean;
pub(crate) mod colour;
pub(crate) mod compare;
pub(crate) mod conclusion;
pub(crate) mod doctor;
pub(crate) mod explain;
pub(crate) mod gate;
pub(crate) mod grep;
pub(crate) mod list;
pub(crate) mod merge;
pub(crate) mod new;
mod open_problems;
pub(crate) mod problems;
mod queries;
pub(crate) mod replay;
pub(crate) mod report;
pub(crate) mod show;
pub(crate) mod shrink;
mod single_run;
pub(crate) mod test;
pub(crate) mod traces;
pub(crate) mod view;
pub(crate) mod watch;
