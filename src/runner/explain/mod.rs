//! Explains a failure by playing its run again.
//!
//! | File | Contents |
//! |---|---|
//! | `locate` | Finds the lines behind a finding |
//! | `named` | The lines that its evidence names |
//! | `replay` | Plays the run once for all findings, up to the last one |
//! | `record/` | Turns that play into steps |
//! | `compare/` | Compares each step with what Raft allows |
//! | `chain/` | Finds the missing link when nothing happens |
//! | `unwritten` | Recognises that a piece of the lab is not written yet |
//! | `wrong_step`, `words` | Describe what both have found |
//! | `cause`, `panic` | Follow the data of a finding back to the first wrong step |
//! | `cues`, `path`, `reading` | Turn steps into lines |
//! | `services/` | Calls that do not return, and wrong results |
//! | `explanation` | The trace lines and the states around a failure |
//! | `inevitable` | Finds the event after which a run had to fail |
//! | `symptom` | The first wrong step that the evidence of a finding names |

mod cause;
mod chain;
mod compare;
mod cues;
mod explanation;
mod inevitable;
mod locate;
mod named;
mod panic;
mod path;
mod reading;
mod record;
mod replay;
mod services;
mod symptom;
mod unwritten;
mod words;
mod wrong_step;

use std::sync::mpsc;
use std::thread;
use std::time::Duration;

pub use explanation::LastLines;
#[cfg(feature = "grade")]
pub(crate) use explanation::cited_lines;
pub(crate) use explanation::{Explanation, Later, explain};
pub use inevitable::Inevitable;
pub(crate) use locate::{LineFinder, loss_behind};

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
