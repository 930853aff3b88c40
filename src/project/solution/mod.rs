//! The implementation under test: the one that this program was built with, a Go solution, or a compiled Rust
//! submission.
//!
//! | File | Contents |
//! |---|---|
//! | `under_test` | The trait `Solution` |
//! | `find` | Which solution the command line names |
//! | `rust`, `go` | Its implementations for each language |
//! | `selection` | The tests that the user selects |
//! | `skeleton` | The tests for which the solution has no code yet |

mod find;
#[cfg(feature = "go")]
mod go;
mod rust;
mod selection;
mod skeleton;
mod under_test;

pub(crate) use find::{BuiltIn, find_solution};
#[cfg(feature = "go")]
pub(crate) use go::located;
pub(crate) use selection::{lab_of, labs_of, select};
pub(crate) use under_test::{ExecutionQuery, Solution};
