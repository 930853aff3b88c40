//! Patches for Go's own runtime. Without them, runs would explore fewer interleavings than a real machine does.
//!
//! A WebAssembly program has one thread, and nothing interrupts it. So Go runs goroutines strictly in the order in
//! which they become ready, and a goroutine that never waits blocks the others forever. With the patches, the next
//! goroutine is random. A goroutine also pauses if it often unlocks, reads the clock or loops without waiting.
//!
//! There is no second thread for the garbage collector either. It runs when `guest/raftlab/host` calls it.

use std::collections::BTreeMap;
use std::path::PathBuf;

use serde::Deserialize;

use super::guest;
use super::toolchain::{Toolchain, advice};
use super::trouble::Trouble;

#[derive(Deserialize)]
struct Patches {
    patch: Vec<Patch>,
}

/// A replacement in a file of Go's library.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Patch {
    file: String,
    /// The first and the last minor version that it is for.
    go: Option<[u32; 2]>,
    from: String,
    to: String,
}

/// Returns the changed and added files of Go's library.
///
/// # Errors
/// If a patch does not apply. Without it, correct solutions would fail.
pub(super) fn patched(go: &Toolchain) -> Result<BTreeMap<PathBuf, String>, Trouble> {
    let library = go.root.join("src");
    let Patches { patch } =
        toml::from_str(include_str!("../guest/_goroot/patches.toml")).expect("every build reads it");
    let mut files: BTreeMap<PathBuf, String> =
        guest::files("_goroot/").map(|(name, text)| (library.join(name), text.to_owned())).collect();
    let is_needed = |patch: &Patch| patch.go.is_none_or(|[first, last]| (first..=last).contains(&go.minor));
    for Patch { file, from, to, .. } in patch.into_iter().filter(is_needed) {
        let file = library.join(file);
        let text = files.remove(&file).or_else(|| std::fs::read_to_string(&file).ok()).unwrap_or_default();
        if text.matches(&from).count() != 1 {
            let (file, version) = (file.display(), &go.version);
            return Err(Trouble::GoFailed(format!("{file} is not what raftlab expects of {version}: {}", advice())));
        }
        files.insert(file, text.replace(&from, &to));
    }
    Ok(files)
}
