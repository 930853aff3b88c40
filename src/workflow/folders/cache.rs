//! The folder with compiled solutions, and the limit of its size.
//!
//! Users can name any folder, so only these entries count as raftlab's:
//!
//! | Entry | Contents |
//! |---|---|
//! | `HASH/` | The builds of one solution in Go |
//! | `VERSION/` | The compiled libraries for grading |
//! | `native/modules/wasmtime-…/NAME` | The native code of one program |
//! | `HASH.optimised`, `HASH.campaigns` | Notes about a program, and about a solution |
#![expect(clippy::disallowed_types, reason = "files have real times, which no run sees")]
#![cfg_attr(not(feature = "go"), expect(dead_code, reason = "without Go, nothing fills the cache"))]

use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};
use std::time::SystemTime;

use super::{Cleaned, entries, is_locked, name_of, size_of, subfolders};
use crate::workflow::error::Failed;
use crate::workflow::options::parse_size;

/// The variables that name another folder, and another limit.
pub(crate) const CACHE: &str = "RAFTLAB_CACHE";
const LIMIT: &str = "RAFTLAB_CACHE_LIMIT";

const DEFAULT_LIMIT: u64 = 1 << 30;

/// The ending of the list of a solution's campaigns.
pub(super) const CAMPAIGN_LIST: &str = "campaigns";

/// The file in an entry that its users lock. Its time is that of the last use.
const IN_USE: &str = "in-use";

/// Returns the folder that keeps compiled solutions between invocations.
pub(crate) fn folder() -> PathBuf {
    users_folder().unwrap_or_else(|| std::env::temp_dir().join("raftlab"))
}

/// Returns that folder, unless the user has none of their own.
pub(crate) fn users_folder() -> Option<PathBuf> {
    let folder = |variable: &str| std::env::var_os(variable).map(PathBuf::from).filter(|folder| folder.is_absolute());
    let usual = || if cfg!(windows) { folder("LOCALAPPDATA") } else { Some(folder("HOME")?.join(".cache")) };
    folder(CACHE).or_else(|| Some(folder("XDG_CACHE_HOME").or_else(usual)?.join("raftlab")))
}

/// Keeps other commands from removing a folder of the cache. Dropping it shrinks the cache to its limit.
pub(crate) struct Lease {
    cache: PathBuf,
    limit: u64,
    in_use: Option<File>,
}

impl Lease {
    /// Begins to use a folder that lies directly in the cache.
    pub(crate) fn take(entry: &Path) -> Result<Lease, Failed> {
        let limit = match std::env::var(LIMIT).unwrap_or_default().as_str() {
            "" => DEFAULT_LIMIT,
            text => parse_size(text).map_err(|error| Failed::usage(format!("{LIMIT} is `{text}`: {error}")))?,
        };
        Ok(Lease::with_limit(entry, limit))
    }

    fn with_limit(entry: &Path, limit: u64) -> Lease {
        let cache = entry.parent().unwrap_or(entry).to_owned();
        // The build reports a cache that cannot be written, and some file systems have no locks.
        let in_use = mark_in_use(&cache, entry).ok();
        Lease { cache, limit, in_use }
    }
}

impl Drop for Lease {
    fn drop(&mut self) {
        if let Some(file) = self.in_use.take() {
            let _ = file.set_modified(SystemTime::now());
            // A child process that is just starting would otherwise keep the lock for a moment.
            let _ = file.unlock();
        }
        shrink(&self.cache, self.limit, false);
    }
}

fn mark_in_use(cache: &Path, entry: &Path) -> io::Result<File> {
    fs::create_dir_all(cache)?;
    let _lock = lock(cache);
    fs::create_dir_all(entry)?;
    let file = File::options().read(true).write(true).create(true).truncate(false).open(entry.join(IN_USE))?;
    file.lock_shared()?;
    Ok(file)
}

/// Locks the whole cache, so that nobody begins to use an entry that is half removed.
fn lock(cache: &Path) -> io::Result<File> {
    let file = File::create(cache.join(".raftlab-lock"))?;
    file.lock()?;
    Ok(file)
}

/// Removes the least recently used entries until the others fit into `limit`. Those that are in use stay.
pub(crate) fn shrink(cache: &Path, limit: u64, is_dry_run: bool) -> Cleaned {
    let _lock = (!is_dry_run).then(|| lock(cache));
    let mut all: Vec<(Option<SystemTime>, u64, PathBuf)> =
        own_entries(cache).into_iter().map(|path| (last_use(&path), size_of(&path), path)).collect();
    all.sort();
    let total: u64 = all.iter().map(|(_, size, _)| size).sum();
    let mut cleaned = Cleaned::new(cache);
    for (_, size, path) in all {
        if total - cleaned.bytes < limit {
            break;
        }
        // These lists are tiny, and unlike a build they cannot be made again.
        if limit > 0 && path.extension().is_some_and(|ending| ending == CAMPAIGN_LIST) {
            continue;
        }
        // Earlier releases, and programs that embed raftlab, only lock a folder while they build in it.
        if is_locked(&path.join(IN_USE)) || is_locked(&path.join("lock")) {
            cleaned.is_in_use = true;
        } else if !is_dry_run && let Err(error) = remove(&path) {
            cleaned.error = Some(error);
        } else {
            cleaned.bytes += size;
        }
    }
    cleaned
}

fn remove(path: &Path) -> io::Result<()> {
    if path.is_dir() { fs::remove_dir_all(path) } else { fs::remove_file(path) }
}

fn own_entries(cache: &Path) -> Vec<PathBuf> {
    let mut own: Vec<PathBuf> = entries(cache).into_iter().filter(|path| is_own(path)).collect();
    for compiler in subfolders(&cache.join("native/modules")) {
        if name_of(&compiler).starts_with("wasmtime-") {
            own.extend(entries(&compiler));
        }
    }
    own
}

fn is_own(path: &Path) -> bool {
    let name = name_of(path);
    let (stem, ending) = name.split_once('.').unwrap_or((name, ""));
    let is_hash = stem.len() == 16 && stem.bytes().all(|byte| byte.is_ascii_hexdigit());
    let is_version = name.split('.').count() == 3 && name.split('.').all(|part| part.parse::<u32>().is_ok());
    let has_any = |signs: &[&str]| !path.is_symlink() && signs.iter().any(|sign| path.join(sign).exists());
    match ending {
        "optimised" | CAMPAIGN_LIST => is_hash && path.is_file(),
        "" => is_hash && has_any(&[IN_USE, "lock", "server.wasm"]),
        _ => is_version && has_any(&[IN_USE, "go/raftlab", "target/wasm32-unknown-unknown"]),
    }
}

fn last_use(entry: &Path) -> Option<SystemTime> {
    // Wasmtime counts the uses of native code in a file beside it.
    let witnesses = [entry.to_owned(), entry.join(IN_USE), entry.with_added_extension("stats")];
    witnesses.iter().filter_map(|path| fs::metadata(path).ok()?.modified().ok()).max()
}

#[cfg(all(test, unix))]
mod tests {
    use std::time::Duration;

    use super::*;

    /// Writes a file of 100 bytes, which was last used at this second, as was its folder.
    fn write(cache: &Path, name: &str, second: u64) -> PathBuf {
        let file = cache.join(name);
        let folder = file.parent().expect("it is in the cache");
        fs::create_dir_all(folder).expect("it can be made");
        fs::write(&file, [0; 100]).expect("it can be written");
        for path in [&file, folder] {
            let time = SystemTime::UNIX_EPOCH + Duration::from_secs(second);
            File::open(path).and_then(|file| file.set_modified(time)).expect("its time can be set");
        }
        file
    }

    #[test]
    fn least_recently_used_entries_go_first() {
        let cache = tempfile::tempdir().expect("it can be made");
        let files = [
            ("000000000000000a/lock", 1),
            ("000000000000000b/lock", 2),
            ("native/modules/wasmtime-1/used", 3),
            ("native/modules/wasmtime-1/unused", 4),
            ("0.1.0/in-use", 5),
            ("native/modules/wasmtime-1/used.stats", 6),
        ];
        let files = files.map(|(name, second)| write(cache.path(), name, second));
        drop(Lease::with_limit(&cache.path().join("000000000000000a"), 450));
        assert_eq!(files.map(|file| file.exists()), [true, false, true, false, true, true]);
    }

    #[test]
    fn foreign_files_and_entries_in_use_stay() {
        let cache = tempfile::tempdir().expect("it can be made");
        let names = ["000000000000000a/lock", "000000000000000b/photo", "1.2.3/notes", "native/x", "mine/lock"];
        let kept = names.map(|name| write(cache.path(), name, 1));
        let unused = write(cache.path(), "000000000000000c/lock", 1);
        let _lease = Lease::with_limit(&cache.path().join("000000000000000a"), 0);
        for is_dry_run in [true, false] {
            let cleaned = shrink(cache.path(), 0, is_dry_run);
            assert_eq!((cleaned.bytes, cleaned.is_in_use, unused.exists()), (100, true, is_dry_run));
            assert!(kept.iter().all(|file| file.exists()));
        }
    }
}
