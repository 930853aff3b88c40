//! Grades a class for a program that receives released grades.

use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use super::view::View;
use crate::grade::{Class, Grade, GradeError, Setup, grade_with, internal as own};
use crate::runner::{self, Ending, RunResult};
use crate::sandbox::Gap;

/// Receives the progress of [`grade_class`].
pub trait Listener {
    /// A build has finished. If it failed, `error` contains the reason.
    fn built(&mut self, name: &str, error: Option<&str>);
    /// All builds have finished. `runs` runs will be played.
    fn begins(&mut self, runs: u64);
    /// A run has finished.
    fn run_finished(&mut self, name: &str, result: &RunResult);
    /// At least one more test of the submission `grades[place]` is graded.
    fn graded(&mut self, grades: &[Grade], place: usize);
    /// This system cannot enforce a restriction.
    fn not_enforced(&mut self, gap: &Gap);
    /// A submission cannot be graded, for a reason that is not its fault.
    fn trouble(&mut self, name: &str, text: &str);
    /// Called regularly while nothing else happens.
    fn tick(&mut self) {}
}

struct Adapter<'a>(&'a mut dyn Listener);

impl own::Listener for Adapter<'_> {
    fn built(&mut self, name: &str, error: Option<&str>) {
        self.0.built(name, error);
    }

    fn begins(&mut self, runs: u64) {
        self.0.begins(runs);
    }

    fn run_finished(&mut self, name: &str, result: &runner::internal::RunResult) {
        self.0.run_finished(name, &View::of(result));
    }

    fn graded(&mut self, grades: &[own::Grade], place: usize) {
        let grades: Vec<Grade> = grades.iter().map(View::of).collect();
        self.0.graded(&grades, place);
    }

    fn not_enforced(&mut self, gap: &Gap) {
        self.0.not_enforced(gap);
    }

    fn trouble(&mut self, name: &str, text: &str) {
        self.0.trouble(name, text);
    }

    fn tick(&mut self) {
        self.0.tick();
    }
}

/// Grades a class. Returns all grades, in the order of the submissions, and why grading ended.
///
/// # Errors
/// If results cannot be stored, or threads or processes cannot be started.
pub fn grade_class(
    class: &Arc<Class>,
    interrupted: &Arc<AtomicBool>,
    listener: &mut dyn Listener,
) -> Result<(Vec<Grade>, Ending), GradeError> {
    let (grades, ending) = grade_with(class, &Setup::of_program(class), interrupted, &mut Adapter(listener), None)?;
    Ok((View::of(&grades), ending))
}
