//! `raftlab clean`: removes campaigns and compiled solutions.

pub(crate) mod args;

use indicatif::HumanBytes;

use crate::project::dirs::{CleanResult, cache, clean};
use crate::project::error::{CommandError, Exit};
use crate::report::console;
use args::CleanArgs;

pub(crate) fn run(args: &CleanArgs) -> Result<Exit, CommandError> {
    let cleans_both = !args.cache && !args.results;
    let mut all = Vec::new();
    if args.results || cleans_both {
        let here = std::env::current_dir()
            .map_err(|error| CommandError::environment(format!("cannot read the current directory: {error}")))?;
        if cleans_both {
            all.extend(clean::records(&here, args.dry_run));
        }
        all.extend(clean::campaigns(&here, args.dry_run));
    }
    if args.cache || cleans_both {
        all.push(cache::clean(&cache::dir(), args.dry_run));
    }
    let verb = if args.dry_run { "would remove" } else { "removed" };
    let mut exit = Exit::Passed;
    for CleanResult { path, bytes, is_in_use, is_copy, error } in &all {
        let path = path.display();
        if *bytes > 0 {
            console::say(&format!("{verb} {} from {path}", HumanBytes(*bytes)));
        }
        if *is_in_use {
            console::say(&format!("keeping the files in {path} that a running raftlab uses"));
        }
        if *is_copy {
            console::say(&format!("keeping {path}, because raftlab did not create it under this name"));
        }
        if let Some(error) = error {
            console::error(&format!("cannot remove all files in {path}: {error}; check their permissions"));
            exit = Exit::Environment;
        }
    }
    match all.iter().map(|cleaned| cleaned.bytes).sum() {
        0 => console::say(&format!("{verb} nothing")),
        total => console::say(&format!("{verb} {} in all", HumanBytes(total))),
    }
    Ok(exit)
}
