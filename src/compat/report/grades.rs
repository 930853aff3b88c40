//! Reports about released grades.

use quick_junit::SerializeError;

use crate::compat::view::{View, owned};
use crate::grade::{self, Grade};
use crate::report::{ClassroomContext, Gradebook, ReplayCommand, Row, internal as own};

fn gradebook(grades: &[grade::internal::Grade]) -> Gradebook<'_> {
    let row = |grade| Row { grade, students: vec![], is_late: false, diagrams: vec![] };
    Gradebook { rows: grades.iter().map(row).collect(), ..Gradebook::default() }
}

fn place_in<T>(all: &[T], one: &T) -> usize {
    all.iter().position(|other| std::ptr::eq(other, one)).expect("a gradebook only has these grades")
}

/// Returns a table for instructors, with a row for each submission and a column for each test.
///
/// Each cell is a single line. Spreadsheets do not interpret any cell as a formula.
pub fn class_csv(grades: &[Grade]) -> String {
    gradebook(&owned(grades)).csv()
}

/// Returns a class for instructors.
pub fn class_markdown(grades: &[Grade]) -> String {
    gradebook(&owned(grades)).markdown()
}

/// Returns a class for programs of instructors. Points are numbers. Times are virtual, in microseconds. `replay`
/// returns the command with which instructors repeat runs of a submission.
pub fn class_json(grades: &[Grade], replay: impl Fn(&Grade) -> ReplayCommand) -> String {
    let own = owned(grades);
    gradebook(&own).json(|grade| replay(&grades[place_in(&own, grade)]))
}

/// Returns a class for instructors, with a suite for each submission and a case for each test. `replay` returns the
/// command with which instructors repeat runs of a submission.
///
/// # Errors
/// If the report cannot be written as XML. No input is known to cause this.
pub fn class_junit(grades: &[Grade], replay: impl Fn(&Grade) -> ReplayCommand) -> Result<String, SerializeError> {
    let own = owned(grades);
    gradebook(&own).junit(|grade| replay(&grades[place_in(&own, grade)]))
}

/// Returns the `result.json` of a submission. `replay` is the command with which its author repeats runs at home.
///
/// The format only supports whole points. The score is rounded down, and the entries are rounded so that they add up to it.
pub fn classroom(grade: &Grade, context: &ClassroomContext, replay: &ReplayCommand) -> String {
    own::classroom(&grade.own(), context, replay)
}

/// Returns the `results.json` of a submission. `replay` is the command with which its author repeats runs at home.
///
/// For tests with secret seeds, the file contains nothing that reveals a seed, even if the tests are hidden. The
/// reason is that later submissions of the same student can read earlier results while they are graded.
pub fn gradescope(grade: &Grade, replay: &ReplayCommand) -> String {
    own::gradescope(&grade.own(), replay)
}

/// Returns a submission for instructors, with a suite for each part and a case for each test. `replay` is the command
/// with which they repeat runs.
///
/// # Errors
/// If the report cannot be written as XML. No input is known to cause this.
pub fn grade_junit(grade: &Grade, replay: &ReplayCommand) -> Result<String, SerializeError> {
    own::grade_junit(&grade.own(), replay)
}

/// Returns what the student may know about a submission. `replay` is the command that repeats runs at home.
///
/// Tests that students do not see immediately are omitted, including their names and scores. If there are such tests,
/// the total is omitted as well, because it would reveal their scores.
pub fn feedback_markdown(grade: &Grade, replay: &ReplayCommand) -> String {
    own::feedback_markdown(&grade.own(), replay)
}

/// Returns all details of a submission, for instructors. `replay` is the command with which they repeat runs.
pub fn grade_markdown(grade: &Grade, replay: &ReplayCommand) -> String {
    own::grade_markdown(&grade.own(), replay)
}
