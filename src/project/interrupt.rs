//! Ctrl-C and SIGTERM.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use super::error::{CommandError, Exit};
use crate::report::console;

/// The first Ctrl-C stops the command in an orderly way. The second one ends the process immediately.
pub(crate) fn stop_on_ctrl_c() -> Result<Arc<AtomicBool>, CommandError> {
    let interrupted = Arc::new(AtomicBool::new(false));
    let flag = interrupted.clone();
    ctrlc::set_handler(move || {
        if flag.swap(true, Ordering::Relaxed) {
            std::process::exit(Exit::Interrupted as i32);
        }
        console::say("\nstopping; another Ctrl-C ends raftlab at once");
    })
    .map_err(|error| CommandError::environment(format!("cannot listen for Ctrl-C: {error}")))?;
    Ok(interrupted)
}

/// Like [`stop_on_ctrl_c`], but SIGTERM does the same. CI servers and job schedulers send it when a job's time is over.
/// `ctrlc` could handle it, too, but only together with SIGHUP, which `nohup` must be able to ignore.
pub(crate) fn stop_on_signals() -> Result<Arc<AtomicBool>, CommandError> {
    let interrupted = stop_on_ctrl_c()?;
    // `timeout` sends the signal twice, so a second one must not end the process.
    #[cfg(unix)]
    signal_hook::flag::register(signal_hook::consts::SIGTERM, interrupted.clone())
        .map_err(|error| CommandError::environment(format!("cannot listen for SIGTERM: {error}")))?;
    Ok(interrupted)
}
