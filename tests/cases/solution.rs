//! Patches a copy of a reference, and runs raftlab in it.

use std::path::{Path, PathBuf};
use std::process::Command;

use crate::ROOT;
use crate::case::Case;
use crate::common::{self, Bench, Ended};

pub(crate) struct Solution(Bench);

impl Solution {
    pub(crate) fn of(case: &Case) -> Result<Solution, String> {
        let base = Path::new(ROOT).join(&case.base);
        if !base.join("src").is_dir() {
            return Err(format!("`base` must be a reference such as labs/go2026, and not {}", case.base));
        }
        let solution = Solution(Bench::new());
        common::copy_all(&base.join("src"), &solution.sources());
        if let Some(bug) = &case.bug {
            solution.apply(&base.join(format!("bugs/{bug}.patch")))?;
        }
        if !case.diff.trim().is_empty() {
            let file = tempfile::NamedTempFile::new().expect("a file can be made");
            std::fs::write(&file, &case.diff).expect("it can be written");
            solution.apply(file.path())?;
        }
        Ok(solution)
    }

    pub(crate) fn sources(&self) -> PathBuf {
        self.0.path("src")
    }

    /// Renames functions and fields, and wraps conditions in helpers.
    pub(crate) fn rewrite(&self, seed: &str) -> Result<(), String> {
        let mut go = Command::new("go");
        go.args(["run", "rewrite.go", "styles.go", seed]).arg(self.0.path("")).arg("names");
        go.current_dir(Path::new(ROOT).join("tests/cases"));
        let ended = common::run(go);
        if ended.code == Some(0) { Ok(()) } else { Err(format!("rewrite.go has failed:\n{}", ended.stderr)) }
    }

    pub(crate) fn folder(&self) -> PathBuf {
        self.0.path("")
    }

    /// Runs raftlab with arguments that are separated by spaces.
    pub(crate) fn run(&self, arguments: &str) -> Ended {
        let mut process = self.0.process(&arguments.split_whitespace().collect::<Vec<_>>());
        process.env("XDG_CACHE_HOME", common::go_cache()).envs(common::QUICK_COMPILER);
        common::run(process)
    }

    fn apply(&self, patch: &Path) -> Result<(), String> {
        let mut git = Command::new("git");
        git.args(["apply", "--whitespace=nowarn"]).arg(patch).current_dir(self.0.path(""));
        // If Git found a repository around the temporary folder, it would skip the files without an error.
        git.env("GIT_DIR", self.0.path("no-repository"));
        let ended = common::run(git);
        match ended.code {
            Some(0) => Ok(()),
            _ => Err(format!("the patch does not apply:\n{}", ended.stderr)),
        }
    }
}

/// Returns whether Go is installed in this version, such as `1.22`, or in a later one.
pub(crate) fn has_go(version: &str) -> bool {
    let output = Command::new("go").args(["list", "-f", "{{join context.ReleaseTags \"\\n\"}}", "unsafe"]).output();
    let Ok(output) = output else { return false };
    String::from_utf8_lossy(&output.stdout).lines().any(|tag| tag.strip_prefix("go") == Some(version))
}
