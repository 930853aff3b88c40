//! Unpacks the submissions that the arguments name.

use std::path::{Path, PathBuf};

use super::super::args::GradeArgs;
use super::choice::{CHANGE, ConflictChoice, indented, unclear};
use super::naming::SubmissionMatcher;
use super::owner;
use super::owner::{SameStudent, SubmissionOwner};
use super::progress::GradingProgress;
use super::{adjusting, own_sources, settings, student};
use crate::grade::{ClassDir, IntakeError, StudentSubmission, SubmissionContent, Unpacker, Upload, dir_name, uploads};
use crate::project::error::CommandError;
use crate::project::options::PartitionOption;
use crate::project::partition;
use crate::report::console;
use crate::runner::Slice;
use crate::support::managed_files;
use crate::support::managed_files::InTheWay;
use crate::tester::lab::ServiceEdition;

/// The submissions of a command.
pub(crate) struct UnpackedSubmissions {
    /// The names of the whole class.
    pub(crate) names: Vec<String>,
    pub(crate) slice: Slice,
    /// Those of the slice.
    pub(super) hand_ins: Vec<(Upload, StudentSubmission)>,
    /// The labs that each recognised submission was written for.
    pub(crate) editions: Vec<ServiceEdition>,
    /// The names of the stored grades whose place a submission with another name takes.
    pub(super) renamed: Vec<String>,
    work: WorkDir,
    /// A dry run unpacks outside of the class's folder.
    _elsewhere: Option<tempfile::TempDir>,
}

/// A folder that only exists during a command. It has a fixed name, so that a later command removes what a killed one leaves.
pub(super) struct WorkDir(pub(crate) PathBuf);

impl WorkDir {
    pub(crate) fn new(parent: &Path, name: &str) -> Result<WorkDir, CommandError> {
        // Sources are not read through links.
        let made = parent.canonicalize().map(|parent| parent.join(name)).and_then(|path| {
            managed_files::remove_marked(&path)?;
            managed_files::take_marked(&path).map(|()| WorkDir(path))
        });
        made.map_err(|error| match InTheWay::of(&error) {
            Some(_) => CommandError::usage(error),
            None => CommandError::environment(format!("cannot write to {}: {error}", parent.display())),
        })
    }
}

impl Drop for WorkDir {
    fn drop(&mut self) {
        let _ = managed_files::remove_marked(&self.0);
    }
}

impl From<IntakeError> for CommandError {
    fn from(error: IntakeError) -> CommandError {
        if matches!(error, IntakeError::Input(_)) {
            CommandError::usage(error)
        } else {
            CommandError::environment(error)
        }
    }
}

/// Reports the mistakes that need no work to find.
pub(crate) fn check(args: &GradeArgs) -> Result<(), CommandError> {
    if let Some(path) = args.submissions.iter().find(|path| !path.exists()) {
        // It may be another test, as in `--test 2A 2B`.
        let path = path.display();
        let hint = args.tests.last().map(|test| format!("; if this is a test, write --test {test},{path}"));
        return Err(CommandError::usage(format!("the submission {path} is not there{}", hint.unwrap_or_default())));
    }
    if args.student.is_some() && args.submissions.len() > 1 {
        return Err(CommandError::usage(
            "--student names the owner of one submission; grade the others with another command",
        ));
    }
    adjusting::request(args)?;
    args.raftlab.as_ref().map_or(Ok(()), |_| own_sources::raftlab(args).map(drop))
}

impl UnpackedSubmissions {
    pub(crate) fn read(args: &GradeArgs, folder: &ClassDir) -> Result<UnpackedSubmissions, CommandError> {
        let slice = match args.partition {
            None => Slice::WHOLE,
            Some(PartitionOption::Given(slice)) => slice,
            Some(PartitionOption::Auto) => partition::of_engine(|name| std::env::var(name).ok())?,
        };
        let elsewhere = args.dry_run.then(tempfile::tempdir).transpose();
        let elsewhere = elsewhere
            .map_err(|error| CommandError::environment(format!("cannot create a temporary directory: {error}")))?;
        let parent = elsewhere.as_ref().map_or(&*folder.path, tempfile::TempDir::path);
        let work = WorkDir::new(parent, ".raftlab-unpacked")?;
        let out = folder.path.canonicalize().unwrap_or_else(|_| folder.path.clone());
        let unpacker = Unpacker::new(&work.0, settings::skeleton(args, &folder.class)?)?;
        let is_single = args.is_for_autograder() || args.student.is_some();
        let mut all = uploads(&args.submissions, !is_single, &work.0, &out, &mut |text| console::warning(&text))?;
        if all.is_empty() {
            return Err(CommandError::nothing("name at least one directory with a submission"));
        }
        if let [only] = &mut all[..] {
            name_owner(only, args, folder)?;
        }
        let renamed = if args.student.is_none() { name_in_class(&mut all, slice, args, folder)? } else { Vec::new() };
        check_apart(&all, &out)?;
        let names = all.iter().map(|upload| upload.name.clone()).collect();
        let progress = GradingProgress::new(GradingProgress::wanted_by(args), all.len() as u64, "submissions unpacked");
        let (mut hand_ins, mut editions) = (Vec::new(), Vec::new());
        // All slices must number the labs alike.
        let needed = (1..)
            .zip(progress.bar.wrap_iter(all.into_iter()))
            .filter(|(number, _)| slice.has(*number) || args.lab.edition.is_none());
        for (number, upload) in needed {
            progress.tick();
            let hand_in = unpacker.hand_in(&upload)?;
            editions.extend(match hand_in.content {
                SubmissionContent::Rust => Some(ServiceEdition::Of2023),
                SubmissionContent::Go { services, .. } => services,
                SubmissionContent::Nothing | SubmissionContent::Unusable(_) => None,
            });
            hand_ins.extend(slice.has(number).then_some((upload, hand_in)));
        }
        progress.bar.finish_and_clear();
        Ok(UnpackedSubmissions { names, slice, hand_ins, editions, renamed, work, _elsewhere: elsewhere })
    }

    /// Unpacks an upload as a command with another skeleton would. Its files last as long as the folder.
    pub(super) fn with_skeleton(
        &self,
        upload: &Upload,
        skeleton: Option<&Path>,
    ) -> Result<(StudentSubmission, WorkDir), CommandError> {
        let work = WorkDir::new(&self.work.0, "other-skeleton")?;
        Ok((Unpacker::new(&work.0, skeleton)?.hand_in(upload)?, work))
    }

    /// Returns whether the command grades this submission.
    pub(super) fn has(&self, name: &str) -> bool {
        self.hand_ins.iter().any(|(upload, _)| upload.name == name)
    }
}

/// Gives the submissions of a slice their names in the class. Returns the stored grades that a submission with another name takes.
fn name_in_class(
    all: &mut [Upload],
    slice: Slice,
    args: &GradeArgs,
    folder: &ClassDir,
) -> Result<Vec<String>, CommandError> {
    let own = Vec::from_iter((1..).zip(all).filter(|(number, _)| slice.has(*number)).map(|(_, upload)| upload));
    let owners = Vec::from_iter(own.iter().map(|upload| (&*upload.name, &upload.origin.students[..])));
    // A slice does not know the grades of the others, so the merge matches different names.
    let names = SubmissionMatcher::new(folder, &owners).names(slice.of() == 1, ConflictChoice::of(args)).map_err(|doubts| {
        let problem = format!(
            "raftlab cannot tell whether these submissions should replace the stored grades that have the same names:{}",
            indented(&doubts)
        );
        unclear(&problem, "To keep the stored grades, and add new ones", "To replace the stored grades", CHANGE)
    })?;
    let mut renamed = Vec::new();
    for (upload, name) in own.into_iter().zip(names).filter(|(upload, name)| upload.name != *name) {
        let is_namesake = name.starts_with(&format!("{}-", upload.name));
        if !is_namesake {
            renamed.push(name.clone());
        }
        upload.name = name;
    }
    Ok(renamed)
}

/// Gives a single submission the name of `--student`. If that student has a grade already, it takes the place of that one.
fn name_owner(upload: &mut Upload, args: &GradeArgs, folder: &ClassDir) -> Result<(), CommandError> {
    let Some(typed) = args.student.as_deref().map(str::trim) else {
        if upload.is_anonymous() && !args.is_for_autograder() {
            console::warning(&format!(
                "the archive does not identify its owner, so it gets the name of its directory, {}; --student NAME names its owner",
                upload.name
            ));
        }
        return Ok(());
    };
    upload.name = student::submission_of(folder, typed)?.unwrap_or_else(|| dir_name(typed));
    let authors = owner::authors(&folder.path.join(&upload.name));
    let roster = folder.class.roster_index();
    let [new, stored] =
        [&upload.origin.students, &authors].map(|students| SubmissionOwner::new(&upload.name, students, &roster));
    if new.compare(&stored) == SameStudent::Different && new.has_ids() && !args.change_decisions {
        let [new, stored] = [new, stored].map(|one| {
            let in_roster = one.in_roster.iter().map(|place| &roster.students[*place]);
            one.students.iter().chain(in_roster).next().map(owner::described).unwrap_or_default()
        });
        return Err(CommandError::usage(format!(
            "this file is the upload of {new}, but --student {typed} means {stored}. Nothing has changed. To grade it for its \
             uploader, leave out --student. To grade it for {typed} anyway, add {CHANGE}"
        )));
    }
    if upload.origin.students.is_empty() {
        upload.origin.students = authors;
    }
    Ok(())
}

/// Refuses to write a grade into its own submission. The next command would grade raftlab's copy of the sources.
fn check_apart(uploads: &[Upload], out: &Path) -> Result<(), CommandError> {
    match uploads.iter().find(|upload| upload.is_in(&out.join(&upload.name))) {
        Some(upload) => Err(CommandError::usage(format!(
            "{} contains a submission, so it cannot also be the directory of its grade; choose another --out",
            out.join(&upload.name).display()
        ))),
        None => Ok(()),
    }
}
