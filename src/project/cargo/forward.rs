//! Prepares the program of a user's crate to take over a command.

use std::path::Path;

use super::build::BuildMessages;
use super::metadata::Crate;
use super::program::CrateProgram;
use crate::project::error::CommandError;
use crate::report::TYPED_PROGRAM;
use crate::report::console;

/// Returns whether raftlab has just built this program, and has passed its command on to it.
pub(crate) fn is_forwarded() -> bool {
    std::env::var_os(TYPED_PROGRAM).is_some()
}

/// Builds the program of the crate in a folder.
pub(crate) fn build(folder: &Path, messages: BuildMessages) -> Result<CrateProgram, CommandError> {
    let own = Crate::open(folder)?;
    if messages == BuildMessages::All {
        own.announce_build();
    }
    let program = CrateProgram::open(own.build(messages)?, &own)?;
    let installed = env!("CARGO_PKG_VERSION");
    if program.version != installed {
        console::note(&format!(
            "the crate depends on raftlab {}, so that version runs this command, and not {installed}. Its Cargo.toml decides this",
            program.version
        ));
    }
    Ok(program)
}
