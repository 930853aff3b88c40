//! Tries a version of Go that is newer than raftlab. Its patches can apply and still not work, so the reference must pass first.
#![cfg(feature = "go")]

use std::fs;
use std::io;
use std::path::Path;
use std::process::{Command, Output};

use crate::golang::{IN_GO, Loader};
use crate::workflow::error::Failed;
use crate::workflow::output;

/// Together they have elections, a log, crashes, snapshots and lost messages.
const TESTS: [&str; 4] = ["re-election", "unreliable-agree", "persist1", "snapshot-basic"];

/// The variable that tells the check's own process not to check again.
const IS_CHECK: &str = "RAFTLAB_CHECKS_GO";

/// Checks the loader's Go once if it is untested.
pub(crate) fn check(loader: &Loader<'_>) -> Result<(), Failed> {
    let Some((root, passed)) = loader.untested().filter(|_| std::env::var_os(IS_CHECK).is_none()) else {
        return Ok(());
    };
    let version = loader.version();
    if !passed.exists() {
        output::say(&format!("checking {version} with raftlab's own reference; this happens once"));
        let played = play(root).map_err(|error| Failed::trouble(format!("cannot check {version}: {error}")))?;
        if !played.status.success() {
            let said = String::from_utf8_lossy(&played.stderr);
            return Err(Failed::trouble(format!(
                "raftlab's own reference fails with {version}: {}\n{said}",
                crate::golang::advice()
            )));
        }
        // Without the note, the next command only checks again.
        let _ = fs::write(&passed, "");
    }
    output::warning(&format!(
        "{version} is newer than this raftlab. A short check has passed, but raftlab is not tested with it"
    ));
    Ok(())
}

fn play(root: &Path) -> io::Result<Output> {
    let folder = tempfile::tempdir()?;
    for (name, text) in IN_GO {
        let file = folder.path().join(name);
        file.parent().map_or(Ok(()), fs::create_dir_all).and_then(|()| fs::write(&file, text))?;
    }
    let mut raftlab = Command::new(std::env::current_exe()?);
    raftlab.arg("test").args(TESTS).args(["-n", "2", "--traces", "none", "--no-progress"]).current_dir(folder.path());
    // The solution's `go.mod` can have selected this version.
    raftlab.env("PATH", root.join("bin")).env("GOROOT", root).env("GOTOOLCHAIN", "local").env(IS_CHECK, "1").output()
}
