//! `raftlab new`: creates the crate that a student starts with, or a crate with the reference implementation.

mod adapter;
mod name;
mod settings;
mod write;

use std::path::Path;

use super::args::{Language, NewArgs};
use crate::report::{count, quoted};
use crate::sources::Raftlab;
use crate::workflow::error::{Exit, Failed};
use crate::workflow::output;
use crate::workflow::student_crate::{files, source};

pub(super) fn run(args: &NewArgs) -> Result<Exit, Failed> {
    if args.adapter == Some(Language::Go) {
        return adapter::in_go(&args.folder);
    }
    let name = name::of_folder(&args.folder)?;
    let raftlab = args.raftlab.as_deref().map_or_else(|| Ok(Raftlab::of_this_program()), source::folder)?;
    write::check_vacant(&args.folder)?;
    let (manifest, lock) = (settings::manifest(&name, &raftlab), source::lock(&raftlab));
    // Write the manifest last. Without it, an incomplete folder does not look like a crate.
    let mut files: Vec<(&str, &str)> = match args.adapter {
        Some(_) => adapter::IN_RUST.to_vec(),
        None if args.solution => files::solution(),
        None => files::skeleton(),
    };
    files.extend(lock.as_deref().map(|lock| ("Cargo.lock", lock)));
    files.push(("Cargo.toml", &manifest));
    write::all(&args.folder, &files)?;
    output::say(&next_steps(args, &name, &raftlab, files.len() as u64));
    Ok(Exit::Passed)
}

/// Returns the commands that the user is likely to need next.
fn next_steps(args: &NewArgs, name: &str, raftlab: &Raftlab, files: u64) -> String {
    let (what, expected) = match args.solution {
        false if args.adapter.is_some() => ("an empty adapter", "fails, and says what to write first"),
        false => ("the skeleton of a Raft and of services", "fails, and says what to write first"),
        true => ("raftlab's reference, Raft and services", "passes"),
    };
    let files = count(files, "file");
    let mut text = format!("created {}: crate `{name}`, {what}, in {files}\n\n", args.folder.display());
    if args.folder != Path::new(".") {
        text.push_str(&format!("    cd {}\n", quoted(&args.folder.display().to_string())));
    }
    text.push_str(&format!("    cargo run --release -- test 2A      # {expected}\n\n"));
    if args.raftlab.is_none() {
        let used = match raftlab {
            Raftlab::Published => {
                format!("raftlab {} from cargo's registry, which may not have it", env!("CARGO_PKG_VERSION"))
            }
            Raftlab::Folder(folder) => format!("the raftlab in {}", folder.display()),
        };
        text.push_str(&format!(
            "It depends on {used}. To use another folder with raftlab's sources, make it with --raftlab PATH.\n"
        ));
    }
    let guide = if args.adapter.is_some() { "raftlab's docs/libraries/README.md" } else { "README.md" };
    text.push_str(&format!(
        "The first build takes some minutes: raftlab and its libraries are compiled once. {guide} describes the next \
         steps."
    ));
    text
}
