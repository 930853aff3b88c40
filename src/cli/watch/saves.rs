//! Notices when the user saves a file.

use std::path::{Path, PathBuf};

use crossbeam::channel::{self, Receiver};
use notify::event::{AccessKind, AccessMode, ModifyKind};
use notify::{Event, EventKind, RecommendedWatcher, RecursiveMode, Watcher as _};

use crate::cli::error::Failed;

/// The saves in a solution and in the user's lab files.
pub(super) struct Saves {
    pub(super) events: Receiver<()>,
    _watcher: RecommendedWatcher,
}

impl Saves {
    /// Watches folders, not files, because many editors save by renaming a new file.
    pub(super) fn in_folder(root: &Path, labs: &[PathBuf]) -> Result<Saves, Failed> {
        let labs: Vec<PathBuf> = labs.iter().filter_map(|lab| dunce::canonicalize(lab).ok()).collect();
        let root = dunce::canonicalize(root).unwrap_or_else(|_| root.to_owned());
        let cannot = |error: notify::Error| Failed::trouble(format!("cannot watch {}: {error}", root.display()));
        let ((sender, events), own) = (channel::bounded(1), labs.clone());
        let mut watcher = notify::recommended_watcher(move |event: notify::Result<Event>| {
            if event.is_ok_and(|event| is_save(&event, &own)) {
                // One waiting event is as good as many.
                let _ = sender.try_send(());
            }
        })
        .map_err(cannot)?;
        watcher.watch(&root, RecursiveMode::Recursive).map_err(cannot)?;
        for folder in labs.iter().filter_map(|lab| lab.parent()).filter(|folder| !folder.starts_with(&root)) {
            watcher.watch(folder, RecursiveMode::NonRecursive).map_err(cannot)?;
        }
        Ok(Saves { events, _watcher: watcher })
    }
}

fn is_save(event: &Event, labs: &[PathBuf]) -> bool {
    let is_change = match event.kind {
        EventKind::Access(kind) => kind == AccessKind::Close(AccessMode::Write),
        EventKind::Modify(ModifyKind::Metadata(_)) => false,
        _ => true,
    };
    let is_read = |path: &PathBuf| {
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        // Go ignores such names, which editors use for their own files.
        let is_code = name.ends_with(".go") && !name.starts_with(['.', '_']);
        let is_moved = matches!(event.kind, EventKind::Modify(ModifyKind::Name(_))) && path.is_dir();
        is_code || is_moved || ["go.mod", "raftlab.toml"].contains(&&*name) || labs.contains(path)
    };
    event.need_rescan() || is_change && event.paths.iter().any(is_read)
}

#[cfg(test)]
mod tests {
    use notify::event::{CreateKind, RenameMode};

    use super::*;

    #[test]
    fn only_changes_of_what_a_build_reads_are_saves() {
        let is = |kind, path: &str| is_save(&Event::new(kind).add_path(path.into()), &["/mine.toml".into()]);
        let (renamed, created) =
            (EventKind::Modify(ModifyKind::Name(RenameMode::To)), EventKind::Create(CreateKind::File));
        assert!(is(renamed, "/raft/raft.go") && is(created, "/go.mod") && is(created, "/mine.toml"));
        assert!(
            !is(created, "/raft/.#raft.go") && !is(renamed, "/raft/raft.go~") && !is(created, "/raftlab-runs/1.log")
        );
        assert!(!is(EventKind::Access(AccessKind::Open(AccessMode::Any)), "/raft/raft.go"));
    }
}
