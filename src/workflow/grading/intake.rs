//! Unpacks the hand-ins that the arguments name.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use super::super::error::Failed;
use super::super::grade_options::GradeArgs;
use super::super::options::Partition;
use super::super::{output, partition};
use super::place;
use super::progress::Progress;
use crate::grade::{Content, HandIn, IntakeError, Setup, Unpacker, Upload, uploads};
use crate::lab::{Policy, Services};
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
    _work: WorkFolder,
}

/// A folder that only exists during a command. It has a fixed name, so that a later command removes what a killed one leaves.
pub(super) struct WorkFolder(pub(crate) PathBuf);

impl WorkFolder {
    pub(crate) fn new(parent: &Path, name: &str) -> Result<WorkFolder, Failed> {
        // Sources are not read through links.
        let made = parent.canonicalize().map(|parent| parent.join(name)).and_then(|path| {
            let _ = fs::remove_dir_all(&path);
            fs::create_dir(&path).map(|()| WorkFolder(path))
        });
        made.map_err(|error| Failed::trouble(format!("cannot write to {}: {error}", parent.display())))
    }
}

impl Drop for WorkFolder {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.0);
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
    args.raftlab.as_ref().map_or(Ok(()), |_| place::raftlab(args).map(drop))
}

impl Intake {
    pub(crate) fn read(args: &GradeArgs, out: &Path) -> Result<Intake, Failed> {
        let slice = match args.partition {
            None => Slice::WHOLE,
            Some(Partition::Given(slice)) => slice,
            Some(Partition::Auto) => partition::of_engine(|name| std::env::var(name).ok())?,
        };
        let work = WorkFolder::new(out, ".unpacked")?;
        let unpacker = Unpacker::new(&work.0, args.skeleton.as_deref())?;
        let is_single = args.gradescope.is_some() || args.classroom.is_some();
        let mut all = uploads(&args.submissions, !is_single, &work.0, &mut |text| output::warning(&text))?;
        // The grades can be in the folder of the class.
        all.retain(|upload| !upload.is_folder(work.0.parent().unwrap_or(out)));
        if all.is_empty() {
            return Err(Failed::nothing("name at least one folder with a submission"));
        }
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
        Ok(Intake { names, slice, hand_ins, editions, _work: work })
    }

    pub(crate) fn setup(&self, policy: &Policy, is_auto: bool) -> Setup {
        let hand_ins: BTreeMap<String, HandIn> =
            self.hand_ins.iter().map(|(upload, hand_in)| (upload.name.clone(), hand_in.clone())).collect();
        Setup { policy: policy.clone(), hand_ins, is_auto, grades_early: true }
    }
}
