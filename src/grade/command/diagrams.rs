//! Writes the diagrams of a class's mistakes.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::{Mutex, MutexGuard, PoisonError};

use super::files::{GradeFileWriter, at_home};
use super::progress::GradingProgress;
use crate::grade::{DiagramWriter, Grade, GradeDetails, grade_files};
use crate::report::Diagram;
use crate::report::console;
use crate::runner::RunResult;

pub(crate) struct ClassDiagrams {
    /// By the name of the submission.
    details: BTreeMap<String, GradeDetails>,
    has_progress: bool,
    /// That of the current batch.
    progress: Mutex<Option<GradingProgress>>,
}

impl ClassDiagrams {
    pub(crate) fn new(files: &GradeFileWriter, has_progress: bool) -> ClassDiagrams {
        ClassDiagrams { details: files.details.clone(), has_progress, progress: Mutex::new(None) }
    }

    fn progress(&self) -> MutexGuard<'_, Option<GradingProgress>> {
        self.progress.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl DiagramWriter for ClassDiagrams {
    fn begins(&self, submissions: usize) {
        *self.progress() = Some(GradingProgress::new(self.has_progress, submissions as u64, "submissions explained"));
    }

    fn draw(&self, grade: &Grade, failure: &RunResult, drawing: &[u8], folder: &Path, name: &Path) {
        let details = &self.details[&grade.name];
        let (replay, diagnosis) = (at_home(grade, details), grade.summary.diagnosis_of(failure));
        // The grade is complete without a diagram.
        let Some(page) = Diagram::of_drawing(failure, drawing, diagnosis, &replay).map(|diagram| diagram.html()) else {
            return;
        };
        if let Err(error) = grade_files(folder).write(name, page.as_bytes()) {
            console::warning(&format!("cannot write the diagram {}: {error}", folder.join(name).display()));
        }
    }

    fn advances(&self) {
        if let Some(progress) = &*self.progress() {
            progress.bar.inc(1);
            progress.tick();
        }
    }

    fn ends(&self) {
        if let Some(progress) = self.progress().take() {
            progress.bar.finish_and_clear();
        }
    }
}
