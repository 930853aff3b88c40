//! Starts confined programs. A process of raftlab confines itself, and then becomes the other program.
//!
//! This way, every program is confined before its first instruction, no matter how it starts.
#![cfg(unix)]

use std::io;
use std::os::unix::process::CommandExt as _;
use std::path::Path;
use std::process::Command;

use crate::sandbox::Confinement;

/// The first argument of such a process. A confinement, a program and its arguments follow.
const CONFINED: &str = "confined-by-raftlab-grade";

/// Returns a command that becomes `program`, confined. The caller adds the arguments. `launcher` is the
/// path of raftlab itself, which calls [`become_confined`] when it starts.
pub(in crate::grade) fn confined(launcher: &Path, confinement: &Confinement, program: &Path) -> io::Result<Command> {
    let mut command = Command::new(launcher);
    // A separate process group makes it possible to kill the program together with all processes that it starts.
    command.arg(CONFINED).arg(serde_json::to_string(confinement)?).arg(program).process_group(0);
    Ok(command)
}

/// Becomes a confined program if the arguments say so. In this case, it only returns if the program cannot be
/// started, and returns the error. Otherwise, it returns none.
pub fn become_confined() -> Option<io::Error> {
    let mut arguments = std::env::args_os().skip(1);
    if arguments.next()? != CONFINED {
        return None;
    }
    let confinement = arguments.next()?.into_string().ok()?;
    let confinement: Confinement = serde_json::from_str(&confinement).ok()?;
    // Player processes report what cannot be enforced.
    let _gaps = confinement.apply();
    Some(Command::new(arguments.next()?).args(arguments).exec())
}
