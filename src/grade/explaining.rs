//! Finds the source lines of a submission's mistakes, and has the first ones drawn. Which run shows a mistake best is only
//! known after all runs, so this comes last.
#![cfg(unix)]

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

use super::processes::crew::{Crew, Part, Turn};
use super::processes::protocol::Attachment;
use super::scores::score::{Grade, State, diagram_of};
use crate::runner::internal::{Problem, RunResult, Symptom};

/// Maximum numbers of symptoms whose lines are searched, and of mistakes that are drawn.
const LOCATED: usize = 8;
const DRAWN: usize = 3;

/// How long this may go on after the time budget.
pub(super) const GRACE: Duration = Duration::from_secs(15);

/// Writes diagrams, which belong to a higher layer, and shows the progress.
pub(crate) trait Artist: Sync {
    /// So many submissions have mistakes to explain.
    fn begins(&self, submissions: usize);
    /// Writes the diagram of a failure to a file. `drawing` comes from the process that has played the submission.
    fn draw(&self, grade: &Grade, failure: &RunResult, drawing: &[u8], file: &Path);
    /// One of the submissions is done.
    fn advances(&self);
}

/// Returns the examples of a grade's first mistakes, as far as their runs can be played again.
fn examples(grade: &Grade, problems: &[Problem<'_>], most: usize) -> Vec<Symptom> {
    let first = grade.mistakes(problems).into_iter().take(most).map(|(place, _)| problems[place].lead());
    first.filter(|symptom| symptom.result.run.events > 0).cloned().collect()
}

fn unlocated(grade: &Grade) -> Vec<Symptom> {
    let mut all = examples(grade, &grade.summary.origins(), LOCATED);
    all.retain(|symptom| grade.summary.locations.found(symptom.result.seed, &symptom.finding).is_none());
    all
}

/// Returns whether a submission has all its runs, and lacks lines or diagrams.
pub(super) fn is_due(grade: &Grade, folder: &Path) -> bool {
    let is_drawn = |symptom: &Symptom| folder.join(diagram_of(symptom)).exists();
    grade.marks.iter().all(|mark| mark.state != State::Open)
        && !(unlocated(grade).is_empty() && examples(grade, &grade.summary.problems(), DRAWN).iter().all(is_drawn))
}

/// Returns the run of a symptom with this symptom as its outcome.
fn focused(Symptom { result, finding, .. }: &Symptom) -> RunResult {
    RunResult { run: result.run.focused_on(finding), ..result.clone() }
}

/// Adds the lines to the grade, and writes the diagrams.
pub(super) fn explain(crew: &Crew, part: &Part, grade: &mut Grade, artist: Option<&dyn Artist>) {
    let mut process = None;
    let mut ask = |grade: &Grade, symptom: &Symptom, attachment| {
        let (test, iteration) = (grade.summary.place_of(&symptom.result), symptom.result.iteration);
        if crew.stop.reason().is_some() {
            return None;
        }
        Turn { crew, part, test, iteration }.explain(&mut process, &focused(symptom), attachment)
    };
    for symptom in unlocated(grade) {
        if let Some((found, _)) = ask(grade, &symptom, Attachment::Nothing) {
            grade.summary.locations.insert_found(symptom.result.seed, &symptom.finding, found);
        }
    }
    let Some(artist) = artist else { return };
    // The lines decide which symptoms are one mistake.
    let mut kept = BTreeSet::new();
    for symptom in examples(grade, &grade.summary.problems(), DRAWN) {
        let file = part.folder.join(diagram_of(&symptom));
        if !file.exists()
            && let Some((_, Some(drawing))) = ask(grade, &symptom, Attachment::Drawing)
        {
            artist.draw(grade, &focused(&symptom), &drawing, &file);
        }
        kept.insert(file);
    }
    remove_other_diagrams(grade, &part.folder, &kept);
}

/// More runs can have brought better examples.
fn remove_other_diagrams(grade: &Grade, folder: &Path, kept: &BTreeSet<PathBuf>) {
    let folders = grade.summary.tests.iter().filter_map(|test| fs::read_dir(folder.join(&test.test.name)).ok());
    for file in folders.flatten().flatten().map(|entry| entry.path()) {
        if file.extension().is_some_and(|kind| kind == "html") && !kept.contains(&file) {
            let _ = fs::remove_file(file);
        }
    }
}
