//! Reports about grades.
//!
//! | file | readers | content |
//! |---|---|---|
//! | `gradescope`, `classroom` | services that courses use, and students there | see these files |
//! | `markdown` | instructors; another form is for the student | everything; what the student may know |
//! | `junit`, `class` | instructors | everything |
//! | `feedback`, `mark`, `mistakes`, `verdicts` | the other files | parts of their texts |
//!
//! The same grades always result in the same bytes. A file only contains a time if that time is part of the input.

mod class;
mod classroom;
mod feedback;
mod gradescope;
mod junit;
mod mark;
mod markdown;
mod mistakes;
mod verdicts;

pub(crate) use class::{Gradebook, Row};
pub use class::{class_csv, class_json, class_junit, class_markdown};
pub use classroom::{ClassroomContext, classroom};
pub(crate) use feedback::first_of_each_cause;
pub use gradescope::gradescope;
pub use junit::grade_junit;
pub use markdown::{feedback_markdown, grade_markdown};
pub(crate) use verdicts::Verdicts;

use super::{Account, ReplayCommand};
use crate::grade::Grade;

/// Returns a grade as the input of a campaign's report.
fn account<'a>(grade: &'a Grade, replay: &'a ReplayCommand) -> Account<'a> {
    Account { manifest: &grade.manifest, summary: &grade.summary, replay, comparison: None }
}
