//! Opens pages in a browser without a window.

use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::Value;

use super::run;

/// Browsers that can run without a window.
const BROWSERS: [&str; 4] = ["chromium", "chromium-browser", "google-chrome", "chrome"];

/// Returns the first installed browser, or none.
pub(crate) fn browser() -> Option<PathBuf> {
    let folders = std::env::var_os("PATH")?;
    let found = std::env::split_paths(&folders)
        .flat_map(|folder| BROWSERS.map(|name| folder.join(name)))
        .find(|path| path.is_file());
    if found.is_none() {
        super::skip(&format!("no browser is installed ({})", BROWSERS.join(", ")));
    }
    found
}

/// Loads a page in a browser. Returns the resulting document, and the messages in the browser's console.
pub(crate) fn load(browser: &Path, page: &Path, options: &[&str]) -> (String, Vec<String>) {
    let profile = tempfile::tempdir().expect("a folder can be made");
    let mut command = Command::new(browser);
    command.args(["--headless", "--disable-gpu", "--no-sandbox", "--enable-logging=stderr", "--v=0"]);
    command.args(["--no-first-run", "--disable-background-networking", "--disable-component-update", "--disable-sync"]);
    command.arg(format!("--user-data-dir={}", profile.path().display())).args(options);
    command.args(["--dump-dom", &format!("file://{}", page.display())]);
    let ended = run(command);
    let console = ended.stderr.lines().filter(|line| line.contains(":CONSOLE")).map(str::to_owned).collect();
    (String::from_utf8(ended.stdout).expect("pages are text"), console)
}

/// Lets a script of `tests/browser` use a page through Playwright. Returns what it found, or none if a tool is missing.
#[track_caller]
pub(crate) fn drive(script: &str, page: &Path) -> Option<Value> {
    let browser = browser()?;
    let has_driver = Command::new("node").args(["--eval", "require.resolve('playwright-core')"]).output();
    if !has_driver.is_ok_and(|output| output.status.success()) {
        super::skip("Node.js does not find playwright-core; `source ci/checks/tools.sh` installs both");
        return None;
    }
    let mut command = Command::new("node");
    command.arg(Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/browser").join(script));
    command.arg(browser).arg(format!("file://{}", page.display()));
    let ended = run(command);
    ended.says(0, &[]);
    Some(serde_json::from_slice(&ended.stdout).expect("the script prints JSON"))
}
