//! Draws the mistakes of a page about a campaign, in a folder beside the page.

use std::fs;
use std::path::Path;

use crate::commands::view::stored;
use crate::project::dirs::outputs;
use crate::report::console;
use crate::report::{ReportInput, link, shown_problems};
use crate::runner::write_whole;
use crate::support::managed_files;

/// Draws every mistake that `page` shows and whose run has a trace. Returns the links to the diagrams, in the order of the
/// mistakes. Warns about damaged traces.
///
/// # Errors
/// If a diagram cannot be written.
pub(super) fn draw(page: &Path, account: &ReportInput<'_>) -> Result<Vec<Option<String>>, String> {
    let name = format!("{}-diagrams", page.file_stem().unwrap_or_default().to_string_lossy());
    let folder = page.with_file_name(&name);
    let problems = shown_problems(account);
    let mut links = vec![None; problems.len()];
    // Nothing can be beside a pipe.
    if fs::metadata(page).is_ok_and(|there| !there.is_file()) {
        return Ok(links);
    }
    for (place, (problem, block)) in problems.iter().enumerate() {
        // A stored campaign may have lost its traces.
        let Some(trace) = problem.lead().result.trace.as_ref().filter(|trace| trace.exists()) else { continue };
        let diagram = match stored(&trace.to_string_lossy()) {
            Ok(diagram) => diagram.showing(problem, block),
            // The page is useful without this diagram.
            Err(failed) => {
                console::warning(&format!("no diagram of a failure: {}", failed.message));
                continue;
            }
        };
        // One run can show several mistakes.
        let file = format!("{}-{}.html", diagram.name(), place + 1);
        let written = write(&folder, &file, &diagram.html());
        written.map_err(|error| format!("cannot write the diagram {}: {error}", folder.join(&file).display()))?;
        links[place] = Some(link(&format!("{name}/{file}")));
    }
    Ok(links)
}

fn write(folder: &Path, name: &str, page: &str) -> std::io::Result<()> {
    let file = folder.join(name);
    managed_files::check_dir(folder)?;
    outputs::check_file(&file)?;
    fs::create_dir_all(folder)?;
    write_whole(&file, page.as_bytes())
}
