//! The files of earlier releases, which `tests/fixtures/stored` keeps in compressed archives.

use std::fs::{self, File};
use std::path::{Path, PathBuf};

const EXTENSION: &str = ".tar.zst";

pub(crate) fn stored(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures/stored").join(name)
}

/// Unpacks a sample such as `format-1` or `releases/0.1.4` into a folder.
pub(crate) fn unpack(sample: &str, to: &Path) {
    let file = File::open(stored(&format!("{sample}{EXTENSION}"))).expect("the sample is there");
    let mut archive = tar::Archive::new(zstd::Decoder::new(file).expect("it is compressed"));
    // The archives have no times, and raftlab finds its newest campaign by them.
    archive.set_preserve_mtime(false);
    archive.unpack(to).expect("it can be unpacked");
}

/// Returns the versions whose samples `ci/record.sh` has stored.
pub(crate) fn recorded_releases() -> Vec<String> {
    let files = fs::read_dir(stored("releases")).expect("it is there").flatten();
    let versions = Vec::from_iter(files.map(|file| file.file_name().to_string_lossy().replace(EXTENSION, "")));
    assert!(!versions.is_empty());
    versions
}
