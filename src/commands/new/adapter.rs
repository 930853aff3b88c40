//! `raftlab new --adapter`: creates an empty adapter for a library.

use std::path::Path;

use super::write;
use crate::project::error::{CommandError, Exit};
use crate::report::console;
use crate::report::quoted;

pub(super) const IN_RUST: [(&str, &str); 3] = [
    (".gitignore", "/target\n/raftlab-runs\n"),
    ("src/prints.rs", include_str!("../../../labs/libraries/empty/prints.rs")),
    ("src/main.rs", include_str!("../../../labs/libraries/empty/main.rs")),
];

const IN_GO: [(&str, &str); 4] = [
    (".gitignore", "/raftlab-runs\n"),
    ("adapter.go", include_str!("../../../labs/libraries/empty/adapter.go")),
    ("raftlab.toml", include_str!("../../../labs/libraries/empty/raftlab.toml")),
    ("go.mod", "module adapter\n\ngo 1.22\n"),
];

pub(super) fn in_go(folder: &Path) -> Result<Exit, CommandError> {
    write::check_vacant(folder)?;
    write::all(folder, &IN_GO)?;
    let shown = folder.display().to_string();
    console::say(&format!(
        "created {shown}: an empty Go adapter; --adapter=rust writes a Rust adapter\n\n    cd {}\n    raftlab test 3A      \
         # fails, and says what to write first\n\nAdd your library with `go get`, and name it in raftlab.toml.",
        quoted(&shown)
    ));
    Ok(Exit::Passed)
}
