//! Checks that a command only replaces what raftlab has written, by putting other things into its way.

use std::collections::BTreeMap;
use std::fs;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};

use rand::{RngExt as _, SeedableRng as _};
use rand_xoshiro::Xoshiro256PlusPlus;

use super::{Bench, Ended};

/// Everything below a folder: the content of files, the targets of links, and nothing for folders.
pub(crate) fn tree(folder: &Path) -> BTreeMap<PathBuf, String> {
    let mut all = BTreeMap::new();
    for path in fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| entry.path()) {
        let content = if let Ok(target) = fs::read_link(&path) {
            format!("link to {}", target.display())
        } else if path.is_dir() {
            all.extend(tree(&path));
            "folder".to_owned()
        } else {
            String::from_utf8_lossy(&fs::read(&path).expect("it can be read")).into_owned()
        };
        all.insert(path, content);
    }
    all
}

/// Puts one of five kinds of strangers at a path. Returns the file or link that must survive, or none if there is no room.
fn plant(bench: &Bench, name: &str, kind: usize) -> Option<PathBuf> {
    let path = bench.path(name);
    let parent = path.parent().expect("it is in the bench");
    let is_behind_link = parent.ancestors().take_while(|up| *up != bench.path("")).any(Path::is_symlink);
    if is_behind_link || path.is_symlink() || path.is_dir() || fs::create_dir_all(parent).is_err() {
        return None;
    }
    // raftlab may replace its own file after a user has edited it, but not what the user has put in its place.
    if path.exists() && (kind == 0 || fs::remove_file(&path).is_err()) {
        return None;
    }
    let planted = match kind {
        0 => fs::write(&path, "the user's notes\n"),
        1 => symlink(bench.path("outside/file"), &path),
        2 => symlink(bench.path("outside/folder"), &path),
        3 => symlink(bench.path("outside/missing"), &path),
        _ => fs::create_dir(&path).and_then(|()| fs::write(path.join("notes"), "the user's notes\n")),
    };
    planted.expect("it can be planted");
    Some(if kind > 3 { path.join("notes") } else { path })
}

/// Runs a command once for each name, with a stranger there, and with some more at other names. `prepare` returns a new bench,
/// together with whatever `run` needs. Returns how many commands have refused, and how many have not.
pub(crate) fn check<T>(
    names: &[&str],
    prepare: impl Fn() -> T,
    bench_of: impl Fn(&T) -> &Bench,
    run: impl Fn(&T) -> Ended,
) -> (usize, usize) {
    let mut random = Xoshiro256PlusPlus::seed_from_u64(0x5eed);
    let mut refused = 0;
    for (round, name) in names.iter().chain(names).enumerate() {
        let prepared = prepare();
        let bench = bench_of(&prepared);
        fs::create_dir_all(bench.path("outside/folder")).expect("it is new");
        ["outside/file", "outside/folder/file"].iter().for_each(|name| bench.write(name, "somebody's\n"));
        // Each name first gets a plain file alone, so that no other refusal hides its loss.
        let mut strangers = vec![(*name, 0)];
        if round >= names.len() {
            strangers[0].1 = random.random_range(1..5);
            strangers.extend(random.random_bool(0.3).then(|| (names[random.random_range(..names.len())], 0)));
        }
        let planted: Vec<PathBuf> = strangers.iter().filter_map(|(name, kind)| plant(bench, name, *kind)).collect();

        let before = tree(&bench.path(""));
        let ended = run(&prepared);
        let after = tree(&bench.path(""));
        let context = format!("with {strangers:?}:\n{}", ended.stderr);
        for path in &planted {
            assert_eq!(after.get(path), before.get(path), "{} {context}", path.display());
        }
        let outside = |all: &BTreeMap<PathBuf, String>| {
            all.clone().into_iter().filter(|(path, _)| path.starts_with(bench.path("outside"))).collect::<Vec<_>>()
        };
        assert_eq!(outside(&after), outside(&before), "{context}");
        if ended.stderr.contains("raftlab did not write this") {
            refused += 1;
            assert_eq!(ended.code, Some(2), "{context}");
            assert!(strangers.iter().any(|(name, _)| ended.stderr.contains(name)), "the path is named {context}");
            let changed: Vec<_> =
                before.keys().chain(after.keys()).filter(|path| before.get(*path) != after.get(*path)).collect();
            assert!(changed.is_empty(), "it has refused after it changed {changed:?} {context}");
        }
    }
    (refused, 2 * names.len() - refused)
}
