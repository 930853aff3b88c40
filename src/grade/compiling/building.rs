//! Reads and builds the submissions of a class, and decides whose fault it is if that fails.
#![cfg(unix)]

use std::collections::BTreeMap;
use std::fs;
use std::io;
use std::path::Path;
use std::sync::Arc;

use super::compiler::{Compiled, Terms};
use super::failure::Failure;
use super::sources::Sources;
use crate::grade::class::{Class, Setup, SubmissionFolder};
use crate::grade::explaining::is_due;
use crate::grade::hand_in::{Completeness, Content, HandIn};
use crate::grade::listener::{GradeError, Listener};
use crate::grade::processes::job::Job;
use crate::grade::processes::player::RULES;
use crate::grade::processes::task::Language;
use crate::grade::scores::ledger::Ledger;
use crate::grade::scores::score::Grade;
use crate::grade::shown::shown;
use crate::lab::{Seeds, Test};
use crate::runner::{
    Event, Manifest, Next, Schedule, Slice, Stop, StoreError, StoredCampaign, TestPlan, Worker, Workers,
};
use crate::trace::Digest;

/// The state of one submission.
pub(in crate::grade) struct Book {
    pub(in crate::grade) ledger: Ledger,
    /// None if there is nothing to play: the build failed, all tests are graded already, or grading has ended.
    pub(in crate::grade) language: Option<Language>,
}

const NO_SOURCES: &str = "there are no sources: hand in the course's repository with its package `raft` in Go, or the crate's \
                          folder in Rust";

/// Builds all submissions in parallel. When grading has ended, it does not compile the remaining ones.
pub(in crate::grade) fn build_all(
    class: &Arc<Class>,
    setup: &Setup,
    stop: &Stop,
    listener: &mut dyn Listener,
) -> Result<(Vec<Book>, Vec<Grade>), GradeError> {
    let (submissions, shared, setup, stop) =
        (class.submissions.len() as u64, class.clone(), setup.clone(), stop.clone());
    let build = move |next: Next, (): &mut (), worker: &Worker<'_, _>| {
        worker.report((next.item, build(&shared, &setup, &shared.submissions[next.item as usize], &stop)))
    };
    // Every submission needs a grade, so nothing ends this early.
    let workers = Workers::start(class.jobs, Schedule::in_order(0..submissions), &Stop::default(), build)?;
    let mut all = BTreeMap::new();
    for event in workers {
        if let Event::Report((place, built)) = event {
            let (book, grade) = built?;
            listener.built(&grade.name, grade.build_error.as_deref());
            if let Some(reason) = grade.not_graded() {
                listener.trouble(&grade.name, reason);
            }
            all.insert(place, (book, grade));
        } else {
            listener.tick();
        }
    }
    Ok(all.into_values().unzip())
}

fn build(
    class: &Class,
    setup: &Setup,
    submission: &SubmissionFolder,
    stop: &Stop,
) -> Result<(Book, Grade), GradeError> {
    let (out, hand_in) = (class.out.join(&submission.name), setup.hand_ins.get(&submission.name));
    let content = hand_in.map(|hand_in| &hand_in.content);
    let read = read(class, submission, hand_in);
    let mut remarks: Vec<String> =
        hand_in.iter().flat_map(|hand_in| &hand_in.remarks).map(|remark| shown(remark)).collect();
    remarks.extend(read.iter().flat_map(Sources::remarks));
    let mut manifest = manifest(class, &submission.name);
    match &read {
        Ok(sources) => manifest.program.insert_str(0, &sources.digest().to_string()),
        Err(Failure::Own(refusal)) => manifest.program.insert_str(0, refusal),
        // The runs of an earlier attempt stay until there is another program to play.
        Err(Failure::Obstacle(_)) => {
            if let Ok(StoredCampaign { manifest: stored, .. }) = StoredCampaign::open(&out) {
                manifest = Manifest { program: stored.program, rules: stored.rules, ..manifest };
            }
        }
    }
    if let Ok(Sources::Go(_, go)) = &read {
        // A replay would otherwise use the solution's own numbering.
        if !manifest.options.iter().any(|option| option == "--edition") {
            manifest.options.extend(["--edition", manifest.numbering().year()].map(str::to_owned));
        }
        manifest.options.extend(go.options());
    }
    let tests: Vec<Arc<Test>> = class.tests.iter().map(|(test, _)| test.clone()).collect();
    let (ledger, mut grade) = Ledger::open(&out, &manifest, &tests, &setup.policy, remarks, class.resumes)?;
    let built = match read {
        Ok(_) if ledger.is_complete() && !is_due(&grade, &out) || stop.reason().is_some() => Ok(None),
        Ok(sources) => compile(class, &sources, content, &out)?.map(|()| Some(sources.language())),
        Err(Failure::Own(refusal)) => write_log(&out, &shown(&refusal)).map(|()| Err(Failure::Own(refusal)))?,
        Err(obstacle) => Err(obstacle),
    };
    let language = built.unwrap_or_else(|failure| {
        match failure {
            Failure::Own(error) => grade.set_build_error(shown(&error)),
            Failure::Obstacle(reason) => grade.summary.obstacle = Some(shown(&reason)),
        }
        None
    });
    Ok((Book { ledger, language }, grade))
}

fn read<'a>(class: &'a Class, submission: &SubmissionFolder, hand_in: Option<&HandIn>) -> Result<Sources<'a>, Failure> {
    match hand_in.map(|hand_in| (&hand_in.content, &hand_in.completeness)) {
        // The code can be somewhere else, such as behind a link.
        Some((Content::Nothing, _)) => Err(Failure::Obstacle(NO_SOURCES.to_owned())),
        Some((Content::Unusable(reason), _)) => Err(Failure::Obstacle(reason.clone())),
        Some((_, completeness)) => Sources::read(class, submission, completeness),
        None => Sources::read(class, submission, &Completeness::default()),
    }
}

fn compile(
    class: &Class,
    sources: &Sources<'_>,
    content: Option<&Content>,
    out: &Path,
) -> Result<Result<(), Failure>, GradeError> {
    let (unsafe_code, launcher, job) =
        (class.conditions.unsafe_code, class.launcher.as_path(), &Job::new(&class.tests));
    let terms = Terms { unsafe_code, processor_seconds: class.build_time.as_secs().max(1), launcher, job };
    Ok(match sources.compile(out, &terms) {
        Ok(Compiled::Done) => Ok(()),
        Ok(Compiled::Error(said)) if matches!(content, Some(Content::Go { lacks_skeleton: true, .. })) => {
            let text =
                "it is only a part of a repository, and does not compile alone; name the course's with --skeleton";
            Err(Failure::Obstacle(format!("{text}\n{}", said.trim_end())))
        }
        Ok(Compiled::Error(said)) => Err(Failure::Own(said)),
        // A full disk affects all submissions. Anything else must not: a submission may have caused it on purpose.
        Err(error) if error.kind() == io::ErrorKind::StorageFull => {
            return Err(StoreError::Io { path: out.to_owned(), error }.into());
        }
        Err(error) => Err(Failure::Obstacle(error.to_string())),
    })
}

fn write_log(out: &Path, text: &str) -> Result<(), StoreError> {
    let path = out.join("build.log");
    fs::write(&path, format!("{text}\n")).map_err(|error| StoreError::Io { path, error })
}

fn manifest(class: &Class, name: &str) -> Manifest {
    let plan = |(test, iterations): &(Arc<Test>, u64)| TestPlan {
        info: test.info.clone(),
        iterations: Some(*iterations),
        digest: test.digest().to_string(),
    };
    Manifest {
        format: Manifest::FORMAT,
        raftlab: env!("CARGO_PKG_VERSION").to_owned(),
        implementation: name.to_owned(),
        program: secret_runs(class),
        seed: class.seed.to_string(),
        rules: RULES.to_string(),
        determinism_checked: false,
        options: class.options.clone(),
        slice: Slice::WHOLE.to_string(),
        tests: class.tests.iter().map(plan).collect(),
        ending: None,
    }
}

/// Returns a digest of the secret seed, or an empty text if no test uses it. It is part of the manifest, because
/// results of another secret cannot be continued.
fn secret_runs(class: &Class) -> String {
    let has_secrets = class.tests.iter().any(|(test, _)| test.grading.seeds == Seeds::Secret);
    let mut digest = Digest::EMPTY;
    digest.bytes(class.secret.to_string().as_bytes());
    if has_secrets { format!(" {digest}") } else { String::new() }
}
