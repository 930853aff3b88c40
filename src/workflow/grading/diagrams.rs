//! Writes the diagrams of a class's mistakes.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::sync::OnceLock;

use super::super::output;
use super::files::{Files, at_home};
use super::progress::Progress;
use crate::grade::internal::{Artist, Details, Grade};
use crate::report::Diagram;
use crate::runner::internal::{RunResult, write_whole};

pub(crate) struct Diagrams {
    /// By the name of the submission.
    details: BTreeMap<String, Details>,
    has_progress: bool,
    progress: OnceLock<Progress>,
}

impl Diagrams {
    pub(crate) fn new(files: &Files, has_progress: bool) -> Diagrams {
        Diagrams { details: files.details.clone(), has_progress, progress: OnceLock::new() }
    }
}

impl Artist for Diagrams {
    fn begins(&self, submissions: usize) {
        self.progress.get_or_init(|| Progress::new(self.has_progress, submissions as u64, "submissions explained"));
    }

    fn draw(&self, grade: &Grade, failure: &RunResult, drawing: &[u8], file: &Path) {
        let details = &self.details[&grade.name];
        let (replay, locations) = (at_home(grade, details), grade.summary.locations_of(failure));
        // The grade is complete without a diagram.
        let Some(page) = Diagram::of_drawing(failure, drawing, locations, &replay).map(|diagram| diagram.html()) else {
            return;
        };
        let written =
            file.parent().map_or(Ok(()), fs::create_dir_all).and_then(|()| write_whole(file, page.as_bytes()));
        if let Err(error) = written {
            output::warning(&format!("cannot write the diagram {}: {error}", file.display()));
        }
    }

    fn advances(&self) {
        if let Some(progress) = self.progress.get() {
            progress.bar.inc(1);
            progress.tick();
        }
    }
}

impl Drop for Diagrams {
    fn drop(&mut self) {
        self.progress.get().inspect(|progress| progress.bar.finish_and_clear());
    }
}
