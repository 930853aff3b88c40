//! Shows what surrounds a failure, by playing its run again.
//!
//! | File | Contents |
//! |---|---|
//! | `explanation` | The trace lines and the states around a failure |
//! | `excerpt` | The lines of a trace that lead to a finding |
//! | `inevitable` | Finds the event after which a run had to fail |

mod excerpt;
mod explanation;
mod inevitable;

use std::sync::mpsc;
use std::thread;
use std::time::Duration;

pub(crate) use excerpt::Excerpt;
pub use explanation::LastLines;
#[cfg(feature = "grade")]
pub(crate) use explanation::cited_lines;
pub(crate) use explanation::{Explanation, Later, explain};
pub use inevitable::Inevitable;

/// Returns what `work` returns, or none if it neither ends nor says that it is alive within `patience`. A run can block
/// when it is played again. So another thread plays it, and this one can stop waiting.
fn within<T: Send + 'static>(
    patience: Duration,
    work: impl FnOnce(&(dyn Fn() + Sync)) -> T + Send + 'static,
) -> Option<T> {
    let (sender, receiver) = mpsc::channel();
    // Sending fails if the caller has stopped waiting. That is fine.
    let played = thread::Builder::new().spawn(move || {
        let result = work(&|| drop(sender.send(None)));
        drop(sender.send(Some(result)));
    });
    played.ok()?;
    loop {
        if let Some(result) = receiver.recv_timeout(patience).ok()? {
            return Some(result);
        }
    }
}
