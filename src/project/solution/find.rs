//! Finds the implementation that a command tests.

use super::rust::{CrateSolution, ReferenceSolution, open_module};
use super::under_test::Solution;
use crate::lang::go::GoSolution;
use crate::project::cargo::find::crate_below;
use crate::project::error::CommandError;
use crate::project::find_go::{command, solution};
use crate::project::options::SolutionArgs;
use crate::report::quoted;
use crate::tester::cluster::Implementation;

/// The scripts in `ci/engines` set this variable, because nobody reads what a slice says about the reference.
const NEEDS_SOLUTION: &str = "RAFTLAB_NEEDS_SOLUTION";

/// The implementation that a program was built with.
#[derive(Clone, Copy)]
pub(crate) struct BuiltIn<'a> {
    /// Its name in messages.
    pub(crate) name: &'a str,
    pub(crate) implementation: &'a Implementation,
    /// Whether the program is raftlab's own binary, which can also test Go solutions.
    pub(crate) is_raftlab: bool,
}

impl BuiltIn<'_> {
    /// Other programs can use `main_of_raftlab` for a solution of their own, so the name in `src/main.rs` decides.
    pub(crate) fn is_reference(self) -> bool {
        self.is_raftlab && self.name == "the reference"
    }
}

/// Returns the solution that the user selects, or else the program's own implementation.
pub(crate) fn find_solution(args: &SolutionArgs, own: BuiltIn<'_>) -> Result<Box<dyn Solution>, CommandError> {
    let BuiltIn { name, implementation, is_raftlab } = own;
    if !is_raftlab && (args.go.is_some() || args.wasm.is_some() || args.reference) {
        return Err(CommandError::usage(format!(
            "this program tests {name}; raftlab itself has --go, --wasm and --reference"
        )));
    }
    if let Some(module) = &args.wasm {
        return open_module(module);
    }
    match if is_raftlab { solution(args)? } else { None } {
        Some(solution) => open_go(solution),
        None if args.go_version.is_some() => Err(CommandError::usage(
            "--go-version is for a Go solution, and there is none here: name its directory with --go",
        )),
        None if args.reference_raft => Err(CommandError::usage(
            "--reference-raft is for the services of a Go solution, and there is none here: name its directory with --go",
        )),
        None if own.is_reference() => {
            if !args.reference {
                check_reference_is_meant()?;
            }
            Ok(Box::new(ReferenceSolution { name: name.to_owned(), implementation: implementation.clone() }))
        }
        None => Ok(Box::new(CrateSolution { name: name.to_owned(), implementation: implementation.clone() })),
    }
}

fn open_go(solution: GoSolution) -> Result<Box<dyn Solution>, CommandError> {
    #[cfg(feature = "go")]
    return Ok(Box::new(super::go::GoLabs::open(solution, None)));
    #[cfg(not(feature = "go"))]
    Err(CommandError::usage(format!(
        "there is a Go solution in {}, but {}\nOr test raftlab's own Raft:\n  {} --reference",
        solution.location().display(),
        crate::project::missing_feature::error("go").message,
        command()
    )))
}

/// Without any solution, raftlab tests its reference. That pass must not be taken for one of the user's code.
fn check_reference_is_meant() -> Result<(), CommandError> {
    if let Some(folder) = crate_below() {
        let (folder, command) = (quoted(&folder.to_string_lossy()), command());
        return Err(CommandError::usage(format!(
            "there is no solution in this directory, but there is a crate in {folder}. To test that crate:\n  cd {folder} && \
             {command}\nOr test raftlab's own Raft:\n  {command} --reference"
        )));
    }
    if std::env::var_os(NEEDS_SOLUTION).is_some_and(|value| !value.is_empty()) {
        return Err(CommandError::usage(
            "this job has no solution to test. Name a Go solution with --go DIR, or set RAFTLAB to the program of your Rust \
             crate, which `cargo build --release` writes. To test raftlab's own Raft, pass --reference",
        ));
    }
    Ok(())
}
