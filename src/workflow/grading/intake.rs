//! Unpacks the hand-ins that the arguments name.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use super::super::error::Failed;
use super::super::grade_options::GradeArgs;
use super::super::options::Partition;
use super::super::{output, partition};
use super::place;
use super::progress::Progress;
use super::student::{self, Request};
use crate::grade::{ClassFolder, Content, Details, HandIn, IntakeError, Setup, Unpacker, Upload, folder_name, uploads};
use crate::lab::{Policy, Services};
use crate::owned::{self, InTheWay};
use crate::runner::Slice;

/// The hand-ins of a command.
pub(crate) struct Intake {
    /// The names of the whole class.
    pub(crate) names: Vec<String>,
    pub(crate) slice: Slice,
    /// Those of the slice.
    pub(super) hand_ins: Vec<(Upload, HandIn)>,
    /// The labs that each recognised hand-in was written for.
    pub(crate) editions: Vec<Services>,
    /// What happens to the adjustment of the only hand-in.
    pub(super) adjustment: Option<Request>,
    _work: WorkFolder,
}

/// A folder that only exists during a command. It has a fixed name, so that a later command removes what a killed one leaves.
pub(super) struct WorkFolder(pub(crate) PathBuf);

impl WorkFolder {
    pub(crate) fn new(parent: &Path, name: &str) -> Result<WorkFolder, Failed> {
        // Sources are not read through links.
        let made = parent.canonicalize().map(|parent| parent.join(name)).and_then(|path| {
            owned::remove_marked(&path)?;
            owned::take_marked(&path).map(|()| WorkFolder(path))
        });
        made.map_err(|error| match InTheWay::of(&error) {
            Some(_) => Failed::usage(error),
            None => Failed::trouble(format!("cannot write to {}: {error}", parent.display())),
        })
    }
}

impl Drop for WorkFolder {
    fn drop(&mut self) {
        let _ = owned::remove_marked(&self.0);
    }
}

impl From<IntakeError> for Failed {
    fn from(error: IntakeError) -> Failed {
        if matches!(error, IntakeError::Input(_)) { Failed::usage(error) } else { Failed::trouble(error) }
    }
}

/// Reports the mistakes that need no work to find.
pub(crate) fn check(args: &GradeArgs) -> Result<(), Failed> {
    if let Some(path) = args.submissions.iter().find(|path| !path.exists()) {
        // It may be another test, as in `--test 2A 2B`.
        let path = path.display();
        let hint = args.tests.last().map(|test| format!("; if this is a test, write --test {test},{path}"));
        return Err(Failed::usage(format!("the submission {path} is not there{}", hint.unwrap_or_default())));
    }
    if args.student.is_some() && args.submissions.len() > 1 {
        return Err(Failed::usage("--student names the owner of one hand-in; grade the others with another command"));
    }
    student::adjustment(args)?;
    args.raftlab.as_ref().map_or(Ok(()), |_| place::raftlab(args).map(drop))
}

impl Intake {
    pub(crate) fn read(args: &GradeArgs, folder: &ClassFolder) -> Result<Intake, Failed> {
        let slice = match args.partition {
            None => Slice::WHOLE,
            Some(Partition::Given(slice)) => slice,
            Some(Partition::Auto) => partition::of_engine(|name| std::env::var(name).ok())?,
        };
        let work = WorkFolder::new(&folder.path, ".raftlab-unpacked")?;
        let unpacker = Unpacker::new(&work.0, args.skeleton.as_deref())?;
        let is_single = args.gradescope.is_some() || args.classroom.is_some() || args.student.is_some();
        let mut all = uploads(&args.submissions, !is_single, &work.0, &mut |text| output::warning(&text))?;
        if all.is_empty() {
            return Err(Failed::nothing("name at least one folder with a submission"));
        }
        if let [only] = &mut all[..] {
            name_owner(only, args, folder)?;
        }
        check_apart(&all, work.0.parent().unwrap_or(&folder.path))?;
        let names = all.iter().map(|upload| upload.name.clone()).collect();
        let progress = Progress::new(Progress::wanted_by(args), all.len() as u64, "hand-ins unpacked");
        let (mut hand_ins, mut editions) = (Vec::new(), Vec::new());
        // All slices must number the labs alike.
        let needed = (1..)
            .zip(progress.bar.wrap_iter(all.into_iter()))
            .filter(|(number, _)| slice.has(*number) || args.lab.edition.is_none());
        for (number, upload) in needed {
            progress.tick();
            let hand_in = unpacker.hand_in(&upload)?;
            editions.extend(match hand_in.content {
                Content::Rust => Some(Services::Of2023),
                Content::Go { services, .. } => services,
                Content::Nothing | Content::Unusable(_) => None,
            });
            hand_ins.extend(slice.has(number).then_some((upload, hand_in)));
        }
        progress.bar.finish_and_clear();
        Ok(Intake { names, slice, hand_ins, editions, adjustment: student::adjustment(args)?, _work: work })
    }

    pub(crate) fn setup(&self, policy: &Policy, is_auto: bool) -> Setup {
        let hand_ins: BTreeMap<String, HandIn> =
            self.hand_ins.iter().map(|(upload, hand_in)| (upload.name.clone(), hand_in.clone())).collect();
        let adjustments = self.names.first().cloned().zip(self.adjustment.clone()).into_iter().collect();
        Setup { policy: policy.clone(), hand_ins, is_auto, grades_early: true, adjustments }
    }
}

/// Gives a single hand-in the name of `--student`. If that student has a grade already, it takes the place of that one.
fn name_owner(upload: &mut Upload, args: &GradeArgs, folder: &ClassFolder) -> Result<(), Failed> {
    let Some(typed) = args.student.as_deref().map(str::trim) else {
        if upload.is_anonymous() && args.gradescope.is_none() && args.classroom.is_none() {
            output::warning(&format!(
                "the archive does not tell whose it is, so it gets the name of its folder, {}; --student NAME names its owner",
                upload.name
            ));
        }
        return Ok(());
    };
    upload.name = student::submission_of(folder, typed)?.unwrap_or_else(|| folder_name(typed));
    if upload.origin.students.is_empty() {
        upload.origin.students = Details::read(&folder.path.join(&upload.name)).origin.students;
    }
    Ok(())
}

/// Refuses to write a grade into its own hand-in. The next command would grade raftlab's copy of the sources.
fn check_apart(uploads: &[Upload], out: &Path) -> Result<(), Failed> {
    match uploads.iter().find(|upload| upload.is_in(&out.join(&upload.name))) {
        Some(upload) => Err(Failed::usage(format!(
            "{} contains a hand-in, so it cannot also be the folder of its grade; choose another --out",
            out.join(&upload.name).display()
        ))),
        None => Ok(()),
    }
}
