//! Asks `go vet` about two mistakes that a run shows only by their consequences: loop variables that a goroutine
//! captures, and locks that are copied.
//!
//! `go vet` would compile and check Go's whole library first. So this starts its tool for the student's packages alone, with
//! the types that the build has produced. `golang.org/x/tools/go/analysis/unitchecker` describes the tool's input.

use std::collections::BTreeMap;
use std::path::Path;

use serde::Deserialize;

use super::list::Package;
use super::overlay::Overlay;
use super::toolchain::Toolchain;
use super::trouble::Trouble;
use crate::golang::find::source::pattern;

#[derive(Deserialize)]
struct Diagnostic {
    posn: String,
    message: String,
}

/// Returns the place and the message of each remark about a package. A place is a file's name and a line.
/// `all` contains those that it imports. The tool can write to `folder`.
pub(super) fn vet(
    package: &Package,
    all: &[Package],
    overlay: &Overlay,
    go: &Toolchain,
    folder: &Path,
) -> Result<Vec<(String, String)>, Trouble> {
    let unwritable = |error| Trouble::Cache(folder.to_owned(), error);
    let copy = tempfile::tempdir_in(folder).map_err(unwritable)?;
    let mut files = Vec::new();
    for name in &package.go_files {
        let file = copy.path().join(name);
        overlay.read(&package.dir.join(name)).and_then(|text| std::fs::write(&file, text)).map_err(unwritable)?;
        files.push(file.to_string_lossy().into_owned());
    }
    let mut imports: BTreeMap<&String, &String> = package.imports.iter().map(|path| (path, path)).collect();
    imports.extend(&package.import_map);
    let types: BTreeMap<&String, &String> = all.iter().map(|other| (&other.import_path, &other.export)).collect();
    let language = package.module.as_ref().map(|module| format!("go{}", module.go_version));
    let input = serde_json::json!({
        "ID": package.import_path,
        "ImportPath": package.import_path,
        "Compiler": "gc",
        "GoVersion": language.unwrap_or_default(),
        "GoFiles": files,
        "ImportMap": imports,
        "PackageFile": types,
        "VetxOutput": "facts",
    });
    std::fs::write(copy.path().join("vet.cfg"), input.to_string()).map_err(unwritable)?;

    let mut command = go.command(copy.path(), folder);
    command.args(["tool", "vet", "-json", "-copylocks", "-loopclosure", "vet.cfg"]);
    let output = command.output().map_err(Trouble::CannotStart)?;
    if !output.status.success() {
        return Err(Trouble::GoFailed(format!("`go vet` fails:\n{}", String::from_utf8_lossy(&output.stderr).trim())));
    }
    Ok(diagnostics(&String::from_utf8_lossy(&output.stdout)))
}

/// Reads the output.
fn diagnostics(text: &str) -> Vec<(String, String)> {
    let packages: BTreeMap<String, BTreeMap<String, Vec<Diagnostic>>> = serde_json::from_str(text).unwrap_or_default();
    // In reverse, captured variables come first. They are nearly always bugs.
    let all = packages.into_values().flat_map(|checks| checks.into_values().rev()).flatten();
    let place = |Diagnostic { posn, message }| {
        let (_, [place]) = pattern!(r"([^/\\]*\.go:\d+):\d+$").captures(&posn)?.extract();
        Some((place.to_owned(), message))
    };
    all.filter_map(place).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn captured_variables_come_first() {
        let text = r#"{
	"6.5840/raft": {
		"copylocks": [{"posn": "/copy/raft/raft.go:7:2", "message": "copies"}],
		"loopclosure": [{"posn": "C:\\copy\\raft\\raft.go:9:14", "message": "captures"}]
	}
}"#;
        let found = diagnostics(text);
        let pair = |place: &str, message: &str| (place.to_owned(), message.to_owned());
        assert_eq!(found, [pair("raft.go:9", "captures"), pair("raft.go:7", "copies")]);
    }
}
