//! Writes to stdout, which programs read. `report::console` has the messages for people.

use std::io::{self, Write as _};

use super::error::{CommandError, Exit};
use crate::runner::write_whole;

/// The variable with the descriptor of [`reserve_stdout_for`].
pub(crate) const RESERVED_STDOUT: &str = "RAFTLAB_RESERVED_STDOUT";

/// Writes to stdout.
pub(crate) fn print(bytes: &[u8]) -> Result<Exit, CommandError> {
    let mut stdout = io::stdout().lock();
    to_stdout(stdout.write_all(bytes).and_then(|()| stdout.flush()))
}

/// Returns stdout for lines that a program reads. A solution in Rust shares this process, so from the first call on, all
/// else that is written to stdout goes to stderr.
pub(crate) fn reserved_stdout() -> Box<dyn io::Write> {
    #[cfg(unix)]
    {
        use std::fs::File;
        use std::os::fd::{AsFd as _, BorrowedFd};
        use std::sync::LazyLock;

        static RESERVED: LazyLock<io::Result<File>> = LazyLock::new(|| {
            if let Some(number) = std::env::var(RESERVED_STDOUT).ok().and_then(|text| text.parse::<u16>().ok()) {
                #[expect(unsafe_code, reason = "an inherited descriptor is only known by its number")]
                // SAFETY: `reserve_stdout_for` has left it open for this process, in which nothing owns or closes it.
                let inherited = unsafe { BorrowedFd::borrow_raw(number.into()) };
                return Ok(inherited.try_clone_to_owned()?.into());
            }
            let original = io::stdout().as_fd().try_clone_to_owned()?;
            rustix::stdio::dup2_stdout(io::stderr())?;
            Ok(original.into())
        });
        if let Ok(file) = &*RESERVED {
            return Box::new(io::LineWriter::new(file));
        }
    }
    Box::new(io::stdout())
}

/// Does the same from the start of the program that is about to replace this process.
#[cfg_attr(not(unix), expect(unused_variables, reason = "only Unix passes on descriptors"))]
pub(crate) fn reserve_stdout_for(command: &mut std::process::Command) {
    #[cfg(unix)]
    if let Ok(original) = rustix::io::dup(io::stdout()) {
        let number = std::os::fd::IntoRawFd::into_raw_fd(original);
        command.env(RESERVED_STDOUT, number.to_string()).stdout(io::stderr());
    }
}

/// Converts the result of writing to stdout. A closed pipe is not an error: its reader needs no more output.
pub(crate) fn to_stdout(written: io::Result<()>) -> Result<Exit, CommandError> {
    match written {
        Ok(()) => Ok(Exit::Passed),
        Err(error) if error.kind() == io::ErrorKind::BrokenPipe => Ok(Exit::Passed),
        Err(error) => Err(CommandError::environment(format!("cannot write to stdout: {error}"))),
    }
}

/// Writes a report. Returns an error message if that fails.
pub(crate) fn write_one(path: &std::path::Path, text: Result<String, String>) -> Result<(), String> {
    let written = text.and_then(|text| write_whole(path, text.as_bytes()).map_err(|error| error.to_string()));
    written.map_err(|error| format!("cannot write the report {}: {error}", path.display()))
}
