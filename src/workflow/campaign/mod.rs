//! Prepares and runs a campaign, and finds out more about its results.
//!
//! | File | Contents |
//! |---|---|
//! | `plan` | A campaign that is ready to run |
//! | `steps` | Opens it, runs it, and locates its findings |
//! | `results` | Stores and compares its results |
//! | `subject`, `solution` | The implementation under test |
//! | `builds` | Compiles the labs of a solution in Go when they are due |
//! | `go_version`, `new_go` | Chooses the version of Go; checks one that is newer than raftlab |
//! | `deviations` | Where the tests of a repository differ from those that are played |
//! | `estimate` | How long a campaign will take |
//! | `cached` | The results that a check need not compute again |
//! | `earlier`, `revisit` | The problems that do not count as fixed yet; the runs with which a check goes back to them |
//! | `known` | The problems that `--until-new` goes past |
//! | `again` | One of its problems, after the code has changed |
//! | `locate` | The source lines of its findings |
//! | `experiment` | Its failed tests of services, with the reference Raft |
//! | `gate` | Its baseline |

pub(crate) mod again;
#[cfg(feature = "go")]
pub(crate) mod builds;
#[cfg(feature = "go")]
mod cached;
mod deviations;
pub(crate) mod earlier;
pub(crate) mod estimate;
pub(crate) mod experiment;
pub(crate) mod gate;
pub(crate) mod go_version;
pub(crate) mod known;
pub(crate) mod locate;
mod new_go;
pub(crate) mod plan;
pub(crate) mod results;
pub(crate) mod revisit;
pub(crate) mod solution;
pub(crate) mod steps;
pub(crate) mod subject;
