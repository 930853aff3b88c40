//! The channel to another raftlab process: the base of a gate, the copy of a crate with probes, or a round of `watch`.
//!
//! The parent writes its request to a file, and names that file in a variable. Unlike stdin, a file is still there after the
//! child has replaced itself with the program of a crate. The child answers with lines of JSON on stdout. Both programs contain
//! the same raftlab, so these messages can change in any release. Grading has its own channel, because its children are hostile.

use std::io::{self, BufRead as _, BufReader, Read, Write as _};
use std::process::{Child, Command, ExitStatus, Stdio};
use std::time::Duration;

use crossbeam::channel::{self, Receiver, RecvTimeoutError, Sender};
use serde::Serialize;
use serde::de::DeserializeOwned;
use tempfile::{NamedTempFile, TempPath};

use super::error::{CommandError, Exit};
use super::output;
use crate::runner::end_group;

/// Time between two calls of `gives_up`.
const INTERVAL: Duration = Duration::from_millis(50);

/// What becomes of the output of a child.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum ChildOutput {
    Messages,
    /// The parent also gets the lines of stderr.
    MessagesAndNotes,
    /// The child prints for the user itself.
    Inherited,
}

pub(crate) enum ChildLine<M> {
    Message(M),
    Note(String),
}

/// A child at work. Dropping it kills the process, and those that it has started.
pub(crate) struct ChildProcess<M> {
    child: Child,
    pub(crate) lines: Receiver<ChildLine<M>>,
    _request: TempPath,
}

impl<M: DeserializeOwned + Send + 'static> ChildProcess<M> {
    /// The child finds its `request` with [`request_of_parent`] and the same `variable`.
    pub(crate) fn start(
        command: &mut Command,
        variable: &str,
        request: &impl Serialize,
        output: ChildOutput,
    ) -> io::Result<ChildProcess<M>> {
        let file = NamedTempFile::new()?.into_temp_path();
        std::fs::write(&file, serde_json::to_vec(request)?)?;
        command.env(variable, &file).env_remove(output::RESERVED_STDOUT).stdin(Stdio::piped());
        if output != ChildOutput::Inherited {
            let stderr = if output == ChildOutput::Messages { Stdio::null() } else { Stdio::piped() };
            command.stdout(Stdio::piped()).stderr(stderr);
            // Otherwise, Ctrl-C would look like a crash.
            #[cfg(unix)]
            std::os::unix::process::CommandExt::process_group(command, 0);
        }
        let mut child = command.spawn()?;
        let (sender, lines) = channel::bounded(16);
        // A line that is no message is a print of the solution.
        forward(child.stdout.take(), sender.clone(), |line| serde_json::from_slice(line).ok().map(ChildLine::Message));
        forward(child.stderr.take(), sender, |line| Some(ChildLine::Note(String::from_utf8_lossy(line).into_owned())));
        Ok(ChildProcess { child, lines, _request: file })
    }

    /// Waits for the next message. Returns none if the child has ended, or once `gives_up` returns true.
    pub(crate) fn receive(&self, gives_up: &mut dyn FnMut() -> bool) -> Option<M> {
        while !gives_up() {
            match self.lines.recv_timeout(INTERVAL) {
                Ok(ChildLine::Message(message)) => return Some(message),
                Ok(ChildLine::Note(_)) | Err(RecvTimeoutError::Timeout) => {}
                Err(RecvTimeoutError::Disconnected) => break,
            }
        }
        None
    }

    /// Call this after the last line.
    pub(crate) fn wait(&mut self) -> io::Result<ExitStatus> {
        self.lines = channel::never();
        // Waiting would close it, which ends the process with another code.
        let _stdin = self.child.stdin.take();
        self.child.wait()
    }
}

impl<M> Drop for ChildProcess<M> {
    fn drop(&mut self) {
        // After a wait, another process may have its number.
        if matches!(self.child.try_wait(), Ok(None)) {
            end_group(&mut self.child);
            let _ = self.child.wait();
        }
    }
}

fn forward<T: Send + 'static>(from: Option<impl Read + Send + 'static>, to: Sender<T>, parse: fn(&[u8]) -> Option<T>) {
    let Some(from) = from else { return };
    std::thread::spawn(move || {
        let lines = BufReader::new(from).split(b'\n').map_while(Result::ok);
        lines.filter_map(|line| parse(&line)).try_for_each(|line| to.send(line).ok())
    });
}

/// Returns none unless a parent has started this process with this `variable`. The process then ends with its parent.
pub(crate) fn request_of_parent<T: DeserializeOwned>(variable: &str) -> Result<Option<T>, CommandError> {
    let Some(file) = std::env::var_os(variable) else { return Ok(None) };
    let read = std::fs::read(file).and_then(|bytes| Ok(serde_json::from_slice(&bytes)?));
    let request = read
        .map_err(|error| CommandError::environment(format!("cannot read the file that {variable} names: {error}")))?;
    // The parent holds stdin open for as long as it lives.
    std::thread::spawn(|| {
        let _ = io::copy(&mut io::stdin(), &mut io::sink());
        std::process::exit(Exit::Interrupted as i32);
    });
    Ok(Some(request))
}

pub(crate) fn send_to_parent(message: &impl Serialize) {
    let json = serde_json::to_vec(message).expect("all keys of messages are text");
    // The first line break ends whatever the solution has printed. Without its parent, this process is about to end.
    let _ = output::reserved_stdout().write_all(&[b"\n", &json[..], b"\n"].concat());
}
