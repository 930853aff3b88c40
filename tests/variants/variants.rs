//! Correct implementations that differ from the reference in everything that Raft leaves open. They have raftlab's
//! command line, which must not find any errors in them. The environment variable VARIANT selects one:
//!
//! ```text
//! VARIANT=pre-vote cargo run --release --example variants -- test -n 1000
//! ```
//!
//! `tests/suite/variants.rs` plays a few iterations of each variant. The names are in `student/styles.rs`.

use std::process::ExitCode;

mod student;

fn main() -> ExitCode {
    let wanted = std::env::var("VARIANT").unwrap_or_default();
    let named = student::VARIANTS.into_iter().find(|(name, _)| *name == wanted);
    let (name, submission) = named.expect("VARIANT names one of them");
    raftlab::cli::main_of(name, submission)
}
