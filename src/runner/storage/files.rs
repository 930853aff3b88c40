//! Writes files atomically.

use std::fs;
use std::io::{self, Write as _};
use std::path::Path;

use tempfile::Builder;

/// The name of a temporary file consists of this prefix and a suffix of random letters and digits.
const PREFIX: &str = ".raftlab-";
const SUFFIX_LENGTH: usize = 6;

/// Replaces a file atomically. It writes a temporary file in the same folder and renames it, so the old content
/// survives any error. If `path` is not a regular file, for example a pipe, the function writes to it directly.
///
/// # Errors
/// Those of the file system.
pub fn write_whole(path: &Path, bytes: &[u8]) -> io::Result<()> {
    // Follow symbolic links, so that the link stays and its target is replaced.
    let path = fs::canonicalize(path).unwrap_or_else(|_| path.to_owned());
    if fs::metadata(&path).is_ok_and(|there| !there.is_file()) {
        return fs::OpenOptions::new().write(true).open(&path)?.write_all(bytes);
    }
    let folder = path.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."));
    let mut builder = Builder::new();
    builder.prefix(PREFIX).rand_bytes(SUFFIX_LENGTH);
    readable(&mut builder);
    let mut file = builder.tempfile_in(folder)?;
    file.write_all(bytes)?;
    file.persist(&path)?;
    Ok(())
}

/// Removes the temporary files that a killed process has left in a folder. The caller must hold the folder's lock.
pub(crate) fn remove_unfinished(folder: &Path) {
    let is_random = |text: &str| text.len() == SUFFIX_LENGTH && text.bytes().all(|byte| byte.is_ascii_alphanumeric());
    for entry in fs::read_dir(folder).into_iter().flatten().flatten() {
        if entry.file_name().to_str().and_then(|name| name.strip_prefix(PREFIX)).is_some_and(is_random) {
            // If it stays, it only takes space.
            let _ = fs::remove_file(entry.path());
        }
    }
}

/// Gives the file the usual permissions. By default, only the owner can read a temporary file.
#[cfg(unix)]
fn readable(builder: &mut Builder) {
    use std::os::unix::fs::PermissionsExt as _;
    builder.permissions(fs::Permissions::from_mode(0o666));
}

#[cfg(not(unix))]
fn readable(_: &mut Builder) {}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn file_is_replaced_without_leftovers() {
        let folder = tempfile::tempdir().expect("a folder can be made");
        let path = folder.path().join("report");
        for text in ["one", "another"] {
            write_whole(&path, text.as_bytes()).expect("it can be written");
            assert_eq!(fs::read_to_string(&path).ok().as_deref(), Some(text));
        }
        assert_eq!(fs::read_dir(folder.path()).expect("it is there").count(), 1);
    }

    #[test]
    fn failed_write_changes_nothing() {
        let folder = tempfile::tempdir().expect("a folder can be made");
        let taken = folder.path().join("folder");
        fs::create_dir(&taken).expect("it can be made");
        assert!(write_whole(&taken, b"text").is_err());
        assert!(write_whole(&taken.join("missing").join("report"), b"text").is_err());
        assert_eq!(fs::read_dir(folder.path()).expect("it is there").count(), 1);
    }

    #[test]
    #[cfg(unix)]
    fn written_file_has_normal_permissions_and_links_stay() {
        use std::os::unix::fs::PermissionsExt as _;
        let folder = tempfile::tempdir().expect("a folder can be made");
        let [plain, link, report] = ["plain", "link", "report"].map(|name| folder.path().join(name));
        fs::write(&plain, "").expect("it can be written");
        std::os::unix::fs::symlink(&report, &link).expect("links can be made");
        write_whole(&report, b"").expect("it can be written");
        write_whole(&link, b"text").expect("it can be written");
        let mode = |path: &Path| fs::metadata(path).map(|file| file.permissions().mode()).ok();
        assert_eq!(mode(&report), mode(&plain));
        assert_eq!(fs::read_to_string(&report).ok().as_deref(), Some("text"));
        assert!(link.is_symlink());
    }

    #[test]
    #[cfg(unix)]
    fn device_file_is_not_replaced() {
        write_whole(Path::new("/dev/null"), b"text").expect("/dev/null accepts everything");
        assert!(fs::metadata("/dev/null").is_ok_and(|null| !null.is_file()));
    }
}
