//! `raftlab grade`: builds, plays and marks the submissions of a class.

mod show;

use std::path::Path;
use std::sync::Arc;

use super::args::MergeArgs;
use crate::grade::internal::{Grade, GradeError, grade_with};
use crate::runner::{Ending, StoreError};
use crate::workflow::error::{Exit, Failed};
use crate::workflow::grade_options::GradeArgs;
use crate::workflow::grading::earlier::Earlier;
use crate::workflow::grading::files::Files;
use crate::workflow::grading::folder::{open, taken};
use crate::workflow::grading::intake::Intake;
use crate::workflow::grading::progress::Progress;
use crate::workflow::grading::{diagrams, earlier, intake, labs, libraries, place, plan, regrade, starter, tools};
use crate::workflow::interrupt::stop_on_ctrl_c;
use crate::workflow::options::MessageFormat;
use show::Show;

pub(super) fn run(args: &GradeArgs) -> Result<Exit, Failed> {
    if let Some(file) = &args.write_lab {
        return starter::write(args, file);
    }
    if args.prepare {
        return tools::prepare(args);
    }
    if args.submissions.is_empty() {
        return regrade::run(args);
    }
    intake::check(args)?;
    if args.download_libraries {
        return libraries::download(args);
    }
    let mut folder = open(&args.out)?;
    earlier::describe_class(args, &mut folder)?;
    let mut intake = Intake::read(args, &folder)?;
    let mut earlier = Earlier::read(&folder, &intake, args)?;
    let labs = labs::select(args, &intake.editions, &earlier.precedent)?;
    let mut class = plan::class(args, &labs, &intake, &folder.path)?;
    earlier.join(&class, &labs, args)?;
    folder.class.is_auto = args.is_auto();
    let earlier_go = earlier::go_version(&folder);
    let mut files = Files::of_class(args, folder, &labs, &intake, earlier)?;
    let _lease = place::lease(args)?;
    tools::provide(args, &mut class, &mut intake, earlier_go.as_deref())?;
    files.begin(&intake)?;
    let (class, interrupted) = (Arc::new(class), stop_on_ctrl_c()?);
    let diagrams = diagrams::Diagrams::new(&files, Progress::wanted_by(args));
    let mut show = Show::new(args, &class, &labs, files);
    let graded =
        grade_with(&class, &intake.setup(&labs.policy, args.is_auto()), &interrupted, &mut show, Some(&diagrams));
    let (grades, ending) = graded.map_err(|error| failed(&error, &class.out))?;
    show.end(&grades, ending);
    Ok(exit(&grades, ending, show.lost_something()))
}

fn failed(error: &GradeError, out: &Path) -> Failed {
    match error {
        GradeError::Store(StoreError::Taken { .. }) => taken(out),
        GradeError::Store(StoreError::Io { .. }) | GradeError::System(_) => Failed::trouble(error),
        GradeError::Store(_) => Failed::usage(error),
    }
}

/// Low grades are not an error. The exit code only says whether grading worked.
fn exit(grades: &[Grade], ending: Ending, lost_something: bool) -> Exit {
    if ending == Ending::Interrupted {
        Exit::Interrupted
    } else if lost_something || grades.iter().any(|grade| grade.final_score().is_none()) {
        Exit::Trouble
    } else {
        Exit::Passed
    }
}

/// `raftlab merge` for grades.
pub(super) fn merge(args: &MergeArgs) -> Result<Exit, Failed> {
    let out = args
        .out
        .as_deref()
        .ok_or_else(|| Failed::usage("these are grades; name a folder for the whole class with --out"))?;
    if args.message_format == MessageFormat::Json {
        return Err(Failed::usage("these are grades, whose JSON is the file grades.json; leave out --message-format"));
    }
    crate::workflow::grading::merge::merge(&args.folders, out)
}
