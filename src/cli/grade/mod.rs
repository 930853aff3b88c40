//! `raftlab grade`: builds, plays and marks the submissions of a class.
//!
//! | file | content |
//! |---|---|
//! | `intake` | the hand-ins |
//! | `labs`, `starter` | what is graded; `--write-lab` |
//! | `policy` | what costs points |
//! | `libraries` | `--download-libraries` |
//! | `plan` | from the arguments to a class |
//! | `tools`, `place`, `self_check` | the compilers, and whether they work |
//! | `secret` | the seed of secret runs |
//! | `earlier` | grades that are already in the folder |
//! | `merge` | `raftlab merge` for grades |
//! | `show`, `files`, `diagrams` | progress and results |

mod diagrams;
mod earlier;
mod files;
mod intake;
mod labs;
mod libraries;
mod merge;
mod place;
mod plan;
mod policy;
mod secret;
mod self_check;
mod show;
mod starter;
mod tools;

use std::path::Path;
use std::sync::Arc;

use super::args::GradeArgs;
use super::error::{Exit, Failed};
use super::interrupt::stop_on_ctrl_c;
use crate::fact::speak_go;
use crate::grade::{ClassFolder, Grade, GradeError, grade_with};
use crate::runner::{Ending, StoreError};
use earlier::Earlier;
use files::Files;
use intake::Intake;
pub(super) use merge::merge;
use show::Show;

pub(super) fn run(args: &GradeArgs) -> Result<Exit, Failed> {
    if let Some(file) = &args.write_lab {
        return starter::write(args, file);
    }
    if args.prepare {
        return tools::prepare(args);
    }
    if args.submissions.is_empty() {
        return earlier::recompute(args);
    }
    intake::check(args)?;
    if args.download_libraries {
        return libraries::download(args);
    }
    let mut folder = open(&args.out)?;
    earlier::describe_class(args, &mut folder)?;
    let mut intake = Intake::read(args, &folder.path)?;
    let mut earlier = Earlier::read(&folder, &intake, args)?;
    let labs = labs::select(args, &intake.editions, &earlier.precedent)?;
    let mut class = plan::class(args, &labs, &intake, &folder.path)?;
    earlier.join(&class, &labs, args.resume)?;
    let mut files = Files::of_class(args, folder, &labs, &intake, earlier)?;
    tools::provide(args, &mut class, &mut intake)?;
    if class.library.is_none() {
        speak_go(&[]);
    }
    files.begin(&intake)?;
    let (class, interrupted) = (Arc::new(class), stop_on_ctrl_c()?);
    let diagrams = files.diagrams(show::has_progress(args));
    let mut show = Show::new(args, &class, &labs, files);
    let graded = grade_with(&class, &intake.setup(&labs.policy), &interrupted, &mut show, Some(&diagrams));
    drop(diagrams);
    let (grades, ending) = graded.map_err(|error| failed(&error, &class.out))?;
    show.end(&grades, ending);
    Ok(exit(&grades, ending, show.lost_something()))
}

/// Opens the folder for grades. Creates it if it does not exist.
fn open(out: &Path) -> Result<ClassFolder, Failed> {
    std::fs::create_dir_all(out)
        .map_err(|error| Failed::trouble(format!("cannot write grades to {}: {error}", out.display())))?;
    ClassFolder::open(out).map_err(super::merge::wrong)
}

fn failed(error: &GradeError, out: &Path) -> Failed {
    match error {
        GradeError::Store(StoreError::Taken { .. }) => taken(out),
        GradeError::Store(StoreError::Io { .. }) | GradeError::System(_) => Failed::trouble(error),
        GradeError::Store(_) => Failed::usage(error),
    }
}

fn taken(folder: &Path) -> Failed {
    let text = "already contains grades; continue with --resume, or start again with another --out";
    Failed::usage(format!("{} {text}", folder.display()))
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
