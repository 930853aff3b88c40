//! The user's project: a Rust crate or Go repository, its builds, and the directories with its results.
//!
//! All commands work on these, so this module also has their shared options, errors and messages.
//!
//! | Module | Contents |
//! |---|---|
//! | `solution` | The solution under test, in either language |
//! | `cargo` | Finds, builds and starts a user's crate |
//! | `student_crate` | The files of a new crate |
//! | `find_go`, `builds` | Decides which Go solution a command means; compiles its labs when a test needs them |
//! | `go_version`, `new_go` | Chooses the version of Go; checks a version that is newer than raftlab |
//! | `child` | The channel to another raftlab process |
//! | `probed`, `probed_go`, `probed_crate` | Builds of a solution with probes, which record its statements |
//! | `dirs` | Where results, snapshots and compiled solutions are kept |
//! | `cached` | The cached results that a check or a gate need not compute again |
//! | `options`, `partition`, `workers` | Options that several commands have; `--partition`; the default for `--jobs` |
//! | `error`, `missing_feature` | Exit codes, and errors that end a command |
//! | `output` | Notes and warnings. No other file here prints. |
//! | `interrupt` | Ctrl-C and SIGTERM |

#[cfg(feature = "go")]
pub(crate) mod builds;
pub(crate) mod cached;
pub(crate) mod cargo;
pub(crate) mod child;
pub(crate) mod dirs;
pub(crate) mod error;
pub(crate) mod find_go;
pub(crate) mod go_version;
pub(crate) mod interrupt;
#[cfg(not(feature = "grade"))]
pub(crate) mod missing_feature;
mod new_go;
pub(crate) mod options;
pub(crate) mod output;
pub(crate) mod partition;
pub(crate) mod probed;
pub(crate) mod probed_crate;
#[cfg(feature = "go")]
pub(crate) mod probed_go;
pub(crate) mod solution;
pub(crate) mod student_crate;
pub(crate) mod workers;
