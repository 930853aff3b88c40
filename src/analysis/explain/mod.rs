//! Shows what surrounds a failure, by playing its run again.
//!
//! | File | Contents |
//! |---|---|
//! | `explanation` | The trace lines and the states around a failure |
//! | `excerpt` | The lines of a trace that lead to a finding |

mod excerpt;
mod explanation;

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::thread;
use std::time::Duration;

pub(crate) use excerpt::Excerpt;
pub(crate) use explanation::{Explanation, LastLines, RestOfRun, explain};

/// How often a wait checks for Ctrl-C.
const POLL: Duration = Duration::from_millis(50);

/// Returns what `work` returns, or none if it does not end within `step_timeout`. A run can block when it is repeated. So
/// another thread repeats it, and this one can stop waiting, also at an interruption.
fn within<T: Send + 'static>(
    step_timeout: Duration,
    interrupted: &AtomicBool,
    work: impl FnOnce() -> T + Send + 'static,
) -> Option<T> {
    if interrupted.load(Ordering::Relaxed) {
        return None;
    }
    let (sender, receiver) = mpsc::channel();
    // Sending fails if the caller has stopped waiting. That is fine.
    thread::Builder::new().spawn(move || drop(sender.send(work()))).ok()?;
    let mut waited = Duration::ZERO;
    while waited < step_timeout && !interrupted.load(Ordering::Relaxed) {
        match receiver.recv_timeout(POLL) {
            Ok(result) => return Some(result),
            Err(RecvTimeoutError::Timeout) => waited += POLL,
            Err(RecvTimeoutError::Disconnected) => break,
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn interruption_ends_the_wait_for_a_blocked_run() {
        static INTERRUPTED: AtomicBool = AtomicBool::new(false);
        assert_eq!(within(Duration::MAX, &INTERRUPTED, || 7), Some(7));
        let (_sender, receiver) = mpsc::channel::<()>();
        let result = within(Duration::MAX, &INTERRUPTED, move || {
            INTERRUPTED.store(true, Ordering::Relaxed);
            receiver.recv_timeout(Duration::from_secs(60))
        });
        assert_eq!(result, None);
    }
}
