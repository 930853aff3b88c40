//! Notices when the user saves a file.

use std::path::{Path, PathBuf};
use std::time::Duration;

use crossbeam::channel::{self, Receiver};
use notify::event::{AccessKind, AccessMode, MetadataKind, ModifyKind};
use notify::{Config, Event, EventKind, PollWatcher, RecursiveMode, Watcher};

use crate::golang::files;
use crate::workflow::error::Failed;

/// How often files are looked at if the system does not report their changes.
const INTERVAL: Duration = Duration::from_millis(500);

/// The saves in a solution and in the user's lab files.
pub(crate) struct Saves {
    pub(crate) events: Receiver<()>,
    _watcher: Box<dyn Watcher>,
}

impl Saves {
    /// Watches folders, not files, because many editors save by renaming a new file. If the solution `reads_files`, those count, too.
    pub(crate) fn in_folder(root: &Path, labs: &[PathBuf], reads_files: bool, polls: bool) -> Result<Saves, Failed> {
        let labs: Vec<PathBuf> = labs.iter().filter_map(|lab| dunce::canonicalize(lab).ok()).collect();
        let root = dunce::canonicalize(root).unwrap_or_else(|_| root.to_owned());
        let cannot =
            |error: notify::Error| Failed::trouble(format!("cannot watch {}: {error}; try --poll", root.display()));
        let ((sender, events), own, data) = (channel::bounded(1), labs.clone(), reads_files.then(|| root.clone()));
        let tell = move |event: notify::Result<Event>| {
            if event.is_ok_and(|event| is_save(&event, &own, data.as_deref())) {
                // One waiting event is as good as many.
                let _ = sender.try_send(());
            }
        };
        let mut watcher: Box<dyn Watcher> = if polls || is_remote(&root) {
            Box::new(PollWatcher::new(tell, Config::default().with_poll_interval(INTERVAL)).map_err(cannot)?)
        } else {
            Box::new(notify::recommended_watcher(tell).map_err(cannot)?)
        };
        watcher.watch(&root, RecursiveMode::Recursive).map_err(cannot)?;
        for folder in labs.iter().filter_map(|lab| lab.parent()).filter(|folder| !folder.starts_with(&root)) {
            watcher.watch(folder, RecursiveMode::NonRecursive).map_err(cannot)?;
        }
        Ok(Saves { events, _watcher: watcher })
    }
}

/// Returns whether another system can change the files of a folder. Linux does not report that.
#[cfg(target_os = "linux")]
fn is_remote(folder: &Path) -> bool {
    // The numbers of 9P, on which WSL 2 has Windows' drives, of NFS, SMB in three versions, FUSE, and VirtualBox's shared folders.
    const REMOTE: [u32; 7] = [0x0102_1997, 0x6969, 0x517b, 0xff53_4d42, 0xfe53_4d42, 0x6573_5546, 0x786f_4256];
    rustix::fs::statfs(folder).is_ok_and(|system| REMOTE.contains(&(system.f_type as u32)))
}

#[cfg(not(target_os = "linux"))]
fn is_remote(_: &Path) -> bool {
    false
}

/// `data` is the folder whose other files the servers can read.
fn is_save(event: &Event, labs: &[PathBuf], data: Option<&Path>) -> bool {
    let is_change = match event.kind {
        EventKind::Access(kind) => kind == AccessKind::Close(AccessMode::Write),
        // This is all that polling sees of a change.
        EventKind::Modify(ModifyKind::Metadata(kind)) => kind == MetadataKind::WriteTime,
        _ => true,
    };
    let is_read = |path: &PathBuf| {
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        // Go ignores such names, which editors use for their own files.
        let is_code = name.ends_with(".go") && !name.starts_with(['.', '_']);
        let is_moved = matches!(event.kind, EventKind::Modify(ModifyKind::Name(_))) && path.is_dir();
        let below = data.and_then(|root| path.strip_prefix(root).ok());
        let is_data = below.is_some_and(files::is_readable) && !name.starts_with(['.', '#']) && !name.ends_with('~');
        is_code
            || is_moved
            || is_data && !path.is_dir()
            || ["go.mod", "raftlab.toml"].contains(&&*name)
            || labs.contains(path)
    };
    event.need_rescan() || is_change && event.paths.iter().any(is_read)
}

#[cfg(test)]
mod tests {
    use notify::event::{CreateKind, RenameMode};

    use super::*;

    #[test]
    fn polling_notices_a_save() {
        let folder = tempfile::tempdir().expect("a folder can be made");
        let file = std::fs::File::create(folder.path().join("raft.go")).expect("it can be written");
        file.set_modified(std::time::UNIX_EPOCH).expect("it is ours");
        let saves = Saves::in_folder(folder.path(), &[], false, true).expect("it can be watched");
        std::fs::write(folder.path().join("raft.go"), "package raft").expect("it can be written");
        assert_eq!(saves.events.recv_timeout(100 * INTERVAL), Ok(()));
    }

    #[test]
    fn only_changes_of_what_a_build_reads_are_saves() {
        let is = |kind, path: &str| is_save(&Event::new(kind).add_path(path.into()), &["/mine.toml".into()], None);
        let (renamed, created) =
            (EventKind::Modify(ModifyKind::Name(RenameMode::To)), EventKind::Create(CreateKind::File));
        assert!(is(renamed, "/raft/raft.go") && is(created, "/go.mod") && is(created, "/mine.toml"));
        assert!(
            !is(created, "/raft/.#raft.go") && !is(renamed, "/raft/raft.go~") && !is(created, "/raftlab-runs/1.log")
        );
        assert!(!is(EventKind::Access(AccessKind::Open(AccessMode::Any)), "/raft/raft.go"));
    }

    #[test]
    fn data_files_count_if_the_solution_reads_files() {
        let event = |path: &str| Event::new(EventKind::Create(CreateKind::File)).add_path(path.into());
        let paths = ["/src/raft/a.json", "/src/raft/a.json~", "/src/raft/a.log", "/src/raftlab-runs/campaign.json"];
        assert_eq!(paths.map(|path| is_save(&event(path), &[], Some(Path::new("/src")))), [true, false, false, false]);
        assert!(!is_save(&event(paths[0]), &[], None));
    }
}
