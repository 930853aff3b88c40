//! Draws the failures of a page about a campaign, in a folder beside the page.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use super::diagram::stored;
use crate::base::Seed;
use crate::report::internal::{Account, link, shown_failures};
use crate::runner::write_whole;
use crate::workflow::output;

/// Draws every failure that `page` shows and that has a trace. Returns the links to the diagrams, by the seeds of the
/// runs. Warns about damaged traces.
///
/// # Errors
/// If a diagram cannot be written.
pub(super) fn draw(page: &Path, account: &Account<'_>) -> Result<BTreeMap<Seed, String>, String> {
    let name = format!("{}-diagrams", page.file_stem().unwrap_or_default().to_string_lossy());
    let folder = page.with_file_name(&name);
    let mut links = BTreeMap::new();
    // Nothing can be beside a pipe.
    if fs::metadata(page).is_ok_and(|there| !there.is_file()) {
        return Ok(links);
    }
    for result in shown_failures(account) {
        // A stored campaign may have lost its traces.
        let Some(trace) = result.trace.as_ref().filter(|trace| trace.exists()) else { continue };
        let diagram = match stored(&trace.to_string_lossy()) {
            Ok(diagram) => diagram,
            // The page is useful without this diagram.
            Err(failed) => {
                output::warning(&format!("no diagram of a failure: {}", failed.message));
                continue;
            }
        };
        let file = format!("{}.html", diagram.name());
        let written =
            fs::create_dir_all(&folder).and_then(|()| write_whole(&folder.join(&file), diagram.html().as_bytes()));
        written.map_err(|error| format!("cannot write the diagram {}: {error}", folder.join(&file).display()))?;
        links.insert(result.seed, link(&format!("{name}/{file}")));
    }
    Ok(links)
}
