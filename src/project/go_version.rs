//! Chooses the version of Go: the one that the user names, or the installed one if raftlab is tested with it, or raftlab's own.
#![cfg(feature = "go")]

use std::path::Path;

use super::new_go;
use super::new_go::GoVersionFlaw;
use crate::lang::go::{GoError, OWN_GO, Toolchain, advice, release_of};
use crate::project::error::CommandError;
use crate::report::console;

/// Returns the Go for a solution in `folder`. `wanted` is the value of `--go-version`.
pub(crate) fn choose(folder: &Path, wanted: Option<&str>) -> Result<Toolchain, CommandError> {
    choose_with(folder, wanted, &|go| go.prepare(console::setting_up_go).map(|()| go.clone()))
}

/// Like [`choose`]. If a version needs a check, `set_up` builds its compiler, and returns it with the cache that has this.
pub(crate) fn choose_with(
    folder: &Path,
    wanted: Option<&str>,
    set_up: new_go::SetUp<'_>,
) -> Result<Toolchain, CommandError> {
    let installed = Toolchain::ask(folder, None);
    let Some(wanted) = wanted else { return installed_or_own(folder, installed?, set_up) };
    let go = match installed {
        Ok(installed) if installed.is(wanted) => installed,
        // The solution's `go.mod` can ask for a version that Go cannot get.
        Ok(_) | Err(GoError::GoFailed(_)) => named(folder, wanted, installed.ok())?,
        Err(trouble) => return Err(trouble.into()),
    };
    let go = go.supported()?;
    new_go::check(&go, set_up).map_err(|GoVersionFlaw { summary, details }| {
        CommandError::environment(format!("{} does not work: {summary}. {}\n{details}", go.version, advice()))
    })?;
    Ok(go)
}

fn named(folder: &Path, wanted: &str, installed: Option<Toolchain>) -> Result<Toolchain, CommandError> {
    let release = release_of(wanted)?.ok_or_else(|| {
        CommandError::usage(format!("--go-version {wanted}: expected a version of Go, such as {OWN_GO}"))
    })?;
    console::note(&format!("selecting {release} through GOTOOLCHAIN; if it is missing, Go downloads it once"));
    select(folder, &release).map_err(|mut failed| {
        if let Some(Toolchain { version, .. }) = installed.and_then(|installed| installed.supported().ok()) {
            failed.message +=
                &format!("\nTo go on with {version}, where seeds give other runs, use `--go-version {version}`");
        }
        failed
    })
}

fn installed_or_own(folder: &Path, installed: Toolchain, set_up: new_go::SetUp<'_>) -> Result<Toolchain, CommandError> {
    let version = installed.version.clone();
    let (problem, more) = match installed.supported() {
        Err(GoError::OldGo(_)) => ("is too old".to_owned(), String::new()),
        Err(_) => ("is unknown to this raftlab".to_owned(), String::new()),
        Ok(go) => {
            // Seeds then give the same runs as on the machines of classmates and graders.
            if go.is_untested()
                && let Some(own) = tested_instead_of(&go, folder)
            {
                return Ok(own);
            }
            let flaw = new_go::earlier_flaw(&go).or_else(|| new_go::check(&go, set_up).err().map(|flaw| flaw.summary));
            let Some(summary) = flaw else { return Ok(go) };
            (
                format!("does not work: {summary}"),
                format!(". `--go-version {version}` tries it again, and shows the details"),
            )
        }
    };
    console::note(&format!(
        "{version} {problem}. So raftlab selects {OWN_GO} through GOTOOLCHAIN; if it is missing, Go downloads it once{more}"
    ));
    select(folder, OWN_GO)
}

/// Returns raftlab's own version, unless Go cannot get it, or the solution's `go.mod` needs the `installed` one.
fn tested_instead_of(installed: &Toolchain, folder: &Path) -> Option<Toolchain> {
    console::note(&format!(
        "raftlab does not know {} yet, so it tries {OWN_GO} through GOTOOLCHAIN; if it is missing, Go downloads it once",
        installed.version
    ));
    select(folder, OWN_GO).ok().filter(|own| own.knows_language_in(folder))
}

fn select(folder: &Path, release: &str) -> Result<Toolchain, CommandError> {
    let install = format!("Install {release} from https://go.dev/dl, and put it first in your PATH");
    match Toolchain::ask(folder, Some(release)) {
        Ok(go) if go.version == release => Ok(go),
        Ok(Toolchain { version, .. }) => Err(CommandError::environment(format!(
            "{version} does not switch to {release}; Go can do that since 1.21. {install}"
        ))),
        Err(trouble) => Err(CommandError::environment(format!(
            "Go cannot switch to {release}: {trouble}\n{install}. Or repeat the command with a network, and a GOPROXY that has this version"
        ))),
    }
}
