//! Asks `go vet` about two mistakes that a run shows only by their consequences: loop variables that a goroutine
//! captures, and locks that are copied.

use std::collections::BTreeMap;
use std::path::Path;

use serde::Deserialize;

use super::paths::Paths;
use super::sources::Sources;
use super::toolchain::Toolchain;
use super::trouble::Trouble;
use crate::golang::find::source::pattern;
use crate::golang::{Solution, Target};

#[derive(Deserialize)]
struct Diagnostic {
    posn: String,
    message: String,
}

/// Returns the places and messages for a part that has been compiled into `folder`.
pub(in crate::golang) fn vet(
    solution: &Solution,
    part: Target,
    go: &Toolchain,
    folder: &Path,
) -> Result<Vec<(String, String)>, Trouble> {
    let unwritable = |error| Trouble::Cache(folder.to_owned(), error);
    let paths = Paths::of(solution, &go.root);
    let sources = Sources::of(&paths, part, &mut drop);
    // The `go vet` of Go 1.22 ignores `-overlay`.
    let copy = tempfile::tempdir_in(folder).map_err(unwritable)?;
    sources.overlay.copy(&paths.folder, copy.path()).map_err(unwritable)?;
    for extension in ["mod", "sum"] {
        std::fs::copy(
            folder.join(part.name()).with_extension(extension),
            copy.path().join("go").with_extension(extension),
        )
        .map_err(unwritable)?;
    }
    let mut command = go.command(copy.path(), folder);
    command.envs([("GOOS", "wasip1"), ("GOARCH", "wasm"), ("CGO_ENABLED", "0")]);
    command.args(["vet", "-mod=mod", "-json", "-copylocks", "-loopclosure"]).args(&sources.packages);
    let output = command.output().map_err(Trouble::CannotStart)?;
    // Newer versions write to stdout.
    let text = String::from_utf8_lossy(&output.stdout) + String::from_utf8_lossy(&output.stderr);
    let found = diagnostics(&text, |file| {
        sources.files.keys().filter(|name| file.ends_with(&format!("/{name}"))).max_by_key(|name| name.len()).cloned()
    });
    if found.is_empty() && !output.status.success() {
        return Err(Trouble::GoFailed(format!("`go vet` fails:\n{}", text.trim())));
    }
    Ok(found)
}

/// Reads the output. `name` returns the name of a file if it is the student's.
fn diagnostics(text: &str, name: impl Fn(&str) -> Option<String>) -> Vec<(String, String)> {
    let json: String = text.lines().filter(|line| line.starts_with(['{', '}', '\t', ' '])).collect();
    let packages =
        serde_json::Deserializer::from_str(&json).into_iter::<BTreeMap<String, BTreeMap<String, Vec<Diagnostic>>>>();
    // In reverse, captured variables come first. They are nearly always bugs.
    let all = packages
        .map_while(Result::ok)
        .flat_map(BTreeMap::into_values)
        .flat_map(|checks| checks.into_values().rev())
        .flatten();
    let place = |Diagnostic { posn, message }| {
        let posn = posn.replace('\\', "/");
        let (_, [file, line]) = pattern!(r"^(.*\.go):(\d+)").captures(&posn)?.extract();
        Some((format!("{}:{line}", name(file)?), message))
    };
    all.filter_map(place).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn captured_variables_come_first_and_foreign_files_are_left_out() {
        let text = r#"# 6.5840/raft
{
	"6.5840/raft": {
		"copylocks": [
			{"posn": "/copy/raft/raft.go:7:2", "message": "copies"},
			{"posn": "/copy/labgob/labgob.go:1:1", "message": "foreign"}
		],
		"loopclosure": [{"posn": "C:\\copy\\raft\\raft.go:9:14", "message": "captures"}]
	}
}
{}"#;
        let found = diagnostics(text, |file| file.ends_with("/raft/raft.go").then(|| "raft/raft.go".to_owned()));
        let pair = |place: &str, message: &str| (place.to_owned(), message.to_owned());
        assert_eq!(found, [pair("raft/raft.go:9", "captures"), pair("raft/raft.go:7", "copies")]);
    }
}
