//! `raftlab grade --dry-run`: says what a command would do, after the same checks.

use super::files::GradeFileWriter;
use super::{canvas, earlier};
use crate::grade::{AdjustedStudent, ClassDir, ClassFile, Grade};
use crate::project::error::Exit;
use crate::report::console;
use crate::report::count;

/// A submission that a command grades.
pub(super) struct PlannedSubmission {
    pub(super) name: String,
    pub(super) stored: Option<Grade>,
    /// Its students, with their adjustments after the command.
    pub(super) members: Vec<AdjustedStudent>,
    /// Whether raftlab finds no sources in it, although there is a stored grade.
    pub(super) is_unreadable: bool,
    /// Whether the stored runs are those of this submission.
    pub(super) keeps_runs: bool,
}

impl PlannedSubmission {
    /// Changes the stored grade as the grading would, as far as that needs no runs.
    pub(super) fn predict(&mut self, folder: &ClassDir) {
        let Some(grade) = &mut self.stored else { return };
        if !self.keeps_runs {
            return;
        }
        self.keeps_runs = earlier::rescore(grade, &folder.path.join(&self.name), &folder.class.terms).is_ok();
        grade.assign(self.members.clone());
        if self.is_unreadable {
            grade.summary.obstacle = Some("its submission cannot be read".to_owned());
        }
    }

    /// Says why the submission would be built and run, if it would.
    fn work(&self) -> Option<String> {
        let reason = match &self.stored {
            None => "a new submission".to_owned(),
            Some(grade) if self.keeps_runs && (grade.is_final() || self.is_unreadable) => return None,
            Some(_) if self.keeps_runs => "runs are missing".to_owned(),
            Some(grade) => match grade.final_score() {
                Some(score) => format!("new runs replace the grade of {score} of {}", grade.max()),
                None => "new runs replace a grade without a score".to_owned(),
            },
        };
        Some(format!("would grade {}: {reason}", self.name))
    }
}

/// `before` is the stored class, and `files` has it as the command would leave it.
pub(super) fn show(before: &ClassFile, files: &GradeFileWriter, hand_ins: &[PlannedSubmission]) -> Exit {
    let class = &files.folder.class;
    let mut lines = Vec::new();
    if before.terms.tests.is_empty() {
        let tests = count(class.terms.counted.len() as u64, "test");
        lines.push(format!("would begin a class with {tests} for {} points", class.terms.max()));
        lines.push(format!("policy: {}", class.terms.policy));
    } else {
        let differences = class.differences(before);
        lines.extend(differences.iter().map(|(new, old)| format!("would change {}", new.instead_of(old))));
    }
    let mut known: Vec<&Grade> = files.earlier.iter().collect();
    for hand_in in hand_ins {
        match hand_in.work() {
            Some(line) => lines.push(line),
            None => known.extend(&hand_in.stored),
        }
    }
    lines.extend(known.into_iter().filter_map(|grade| files.changes.preview(grade)));
    if lines.is_empty() {
        lines.push("would grade nobody, and change no decision and no score".to_owned());
    }
    lines.iter().for_each(|line| console::say(line));
    canvas::note(class).inspect(|text| console::say(text));
    if let Some(warning) = canvas::warning(class) {
        console::warning(&warning);
    }
    console::say("this is a dry run, so nothing has changed");
    Exit::Passed
}
