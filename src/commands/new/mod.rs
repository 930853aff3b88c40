//! `raftlab new`: creates the crate that a student starts with, or a crate with the reference implementation.

mod adapter;
pub(crate) mod args;
mod name;
mod settings;
mod write;

use std::path::Path;

use crate::lang::source::RaftlabDependency;
use crate::project::error::{CommandError, Exit};
use crate::project::student_crate::origin::RaftlabOrigin;
use crate::project::student_crate::{files, source};
use crate::report::console;
use crate::report::{count, quoted};
use args::{AdapterLanguage, NewArgs};

pub(crate) fn run(args: &NewArgs) -> Result<Exit, CommandError> {
    if args.adapter == Some(AdapterLanguage::Go) {
        return adapter::in_go(&args.folder);
    }
    let name = name::of_folder(&args.folder)?;
    let origin = match &args.raftlab {
        Some(folder) => RaftlabOrigin::Other(source::in_source_dir(folder)?),
        None => RaftlabOrigin::of_this_program(),
    };
    write::check_vacant(&args.folder)?;
    let (manifest, lock) = (settings::manifest(&name, &origin), origin.lock());
    // Write the manifest last. Without it, an incomplete folder does not look like a crate.
    let mut files: Vec<(&str, &str)> = match args.adapter {
        Some(_) => adapter::IN_RUST.to_vec(),
        None if args.solution => files::solution(),
        None => files::skeleton(),
    };
    files.extend(files::WORKFLOW);
    files.extend(lock.as_deref().map(|lock| ("Cargo.lock", lock)));
    files.push(("Cargo.toml", &manifest));
    write::all(&args.folder, &files)?;
    console::say(&next_steps(args, &name, &origin, files.len() as u64));
    Ok(Exit::Passed)
}

/// Returns the commands that the user is likely to need next.
fn next_steps(args: &NewArgs, name: &str, origin: &RaftlabOrigin, files: u64) -> String {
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
    text.push_str(&format!("    raftlab test 2A      # {expected}\n\n"));
    text.push_str(&about_origin(origin));
    let guide = if args.adapter.is_some() { "raftlab's docs/libraries/README.md" } else { "README.md" };
    text.push_str(&format!("{guide} describes the next steps."));
    text
}

/// Says which raftlab the crate gets, and what to set if other machines cannot get it.
fn about_origin(origin: &RaftlabOrigin) -> String {
    let problem = match origin {
        RaftlabOrigin::Git { url, commit } => {
            let advice = if url.starts_with("ssh:") {
                " CI usually has no SSH key: use an HTTPS URL in Cargo.toml."
            } else {
                ""
            };
            return format!("It depends on the raftlab at {url}, commit {commit}.{advice}\n");
        }
        RaftlabOrigin::Other(RaftlabDependency::Folder(folder)) => {
            format!(
                "It depends on the raftlab in {}, so it only builds on this machine.\nFor other machines and CI",
                folder.display()
            )
        }
        RaftlabOrigin::Other(RaftlabDependency::Published) => format!(
            "It depends on raftlab {} from cargo's registry, which may not have it.\nIn that case",
            env!("CARGO_PKG_VERSION")
        ),
    };
    format!(
        "{problem}, set raftlab's Git repository and commit in Cargo.toml:\n\n    raftlab = {{ git = \"URL\", rev = \"COMMIT\" }}\n\n"
    )
}
