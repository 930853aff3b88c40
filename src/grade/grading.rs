//! Grades a class: builds, plays and scores all submissions.
#![cfg(unix)]

use std::collections::BTreeMap;
use std::fs;
use std::io;
use std::path::Path;
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, Mutex};

use super::class::{Class, SubmissionFolder};
use super::compiler::{Compiled, Terms};
use super::crew::{Crew, Part, Playing, Report};
use super::ledger::Ledger;
use super::protocol::Hello;
use super::quota::{Quota, usual};
use super::score::Grade;
use super::shown::shown;
use super::sources::Sources;
use super::task::Language;
use crate::lab::{Seeds, Test};
use crate::runner::{
    Ending, Event, Manifest, Next, Order, RunResult, Schedule, Slice, Stop, StoreError, TestPlan, Worker, Workers,
};
use crate::sandbox::{Confinement, Gap};
use crate::trace::Digest;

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

/// Why a class cannot be graded at all.
#[derive(Debug, thiserror::Error)]
pub enum GradeError {
    /// A submission's output folder cannot be used.
    #[error("{0}")]
    Store(#[from] StoreError),
    /// Threads or processes cannot be started.
    #[error("{0}")]
    System(#[from] io::Error),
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
    let stop = Stop::new(interrupted, class.deadline);
    let (mut books, mut grades) = build_all(class, &stop, listener)?;
    // These submissions failed to build, or were completely graded earlier.
    (0..grades.len()).filter(|place| grades[*place].is_final()).for_each(|place| listener.graded(&grades, place));
    let crew = crew(class, &books, &stop);
    let runs = crew.parts.iter().flat_map(|part| &part.todo).map(|todo| todo.len() as u64).sum();
    listener.begins(runs);
    let schedule = crew.schedule(if class.deadline.is_some() { Order::InTurn } else { Order::OneByOne });
    let play = move |next, playing: &mut Playing, worker: &Worker<'_, Report>| crew.play(next, playing, worker);
    listen(Workers::start(class.jobs, schedule, &stop, play)?, &mut books, &mut grades, listener)?;
    let is_complete = grades.iter().all(Grade::is_final);
    let ending = if is_complete { Ending::Complete } else { stop.reason().unwrap_or(Ending::Stuck) };
    for (book, grade) in books.iter_mut().zip(&mut grades) {
        if let Err(error) = book.ledger.close(grade, ending) {
            listener.trouble(&grade.name, &error.to_string());
        }
    }
    Ok((grades, ending))
}

/// The state of one submission.
struct Book {
    ledger: Ledger,
    /// None if there is nothing to play: the build failed, all tests are graded already, or grading was interrupted.
    language: Option<Language>,
    /// Why the submission could not be compiled, if that is not its fault.
    trouble: Option<String>,
}

/// Builds all submissions in parallel. After an interruption, it does not compile the remaining ones.
fn build_all(
    class: &Arc<Class>,
    stop: &Stop,
    listener: &mut dyn Listener,
) -> Result<(Vec<Book>, Vec<Grade>), GradeError> {
    let (submissions, shared, stop) = (class.submissions.len() as u64, class.clone(), stop.clone());
    let build = move |next: Next, (): &mut (), worker: &Worker<'_, _>| {
        worker.report((next.item, build(&shared, &shared.submissions[next.item as usize], &stop)))
    };
    // Every submission needs a grade, so nothing ends this early.
    let workers = Workers::start(class.jobs, Schedule::in_order(0..submissions), &Stop::default(), build)?;
    let mut all = BTreeMap::new();
    for event in workers {
        if let Event::Report((place, built)) = event {
            let (book, grade) = built?;
            listener.built(&grade.name, grade.build_error.as_deref());
            if let Some(text) = &book.trouble {
                listener.trouble(&grade.name, text);
            }
            all.insert(place, (book, grade));
        } else {
            listener.tick();
        }
    }
    Ok(all.into_values().unzip())
}

fn build(class: &Class, submission: &SubmissionFolder, stop: &Stop) -> Result<(Book, Grade), GradeError> {
    let name = &submission.name;
    let out = class.out.join(name);
    let read = Sources::read(class, submission)
        .map_err(|error| io::Error::other(format!("cannot start a process that parses {name}: {error}")))?;
    let (digest, remarks) = match &read {
        Ok(sources) => (sources.digest().to_string(), sources.remarks()),
        Err(refusal) => (refusal.clone(), vec![]),
    };
    let mut manifest = manifest(class, name, digest);
    if let Ok(Sources::Go(_, go)) = &read {
        manifest.options.extend(go.options());
    }
    let tests: Vec<Arc<Test>> = class.tests.iter().map(|(test, _)| test.clone()).collect();
    let (ledger, mut grade) = Ledger::open(&out, &manifest, &tests, remarks, class.resumes)?;
    let is_complete = ledger.is_complete();
    let book = |language, trouble| Book { ledger, language, trouble };
    let sources = match read {
        Ok(sources) => sources,
        Err(refusal) => {
            let refusal = shown(&refusal);
            write_log(&out, &refusal)?;
            grade.set_build_error(refusal);
            return Ok((book(None, None), grade));
        }
    };
    if is_complete || stop.reason() == Some(Ending::Interrupted) {
        return Ok((book(None, None), grade));
    }
    let (unsafe_code, launcher) = (class.conditions.unsafe_code, class.launcher.as_path());
    let processor_seconds = class.build_time.as_secs().max(1);
    let terms = Terms { unsafe_code, processor_seconds, launcher };
    match sources.compile(&out, &terms) {
        Ok(Compiled::Done) => Ok((book(Some(sources.language()), None), grade)),
        Ok(Compiled::Error(said)) => {
            grade.set_build_error(said);
            Ok((book(None, None), grade))
        }
        // A full disk affects all submissions. Anything else must not: a submission may have caused it on purpose.
        Err(error) if error.kind() == io::ErrorKind::StorageFull => Err(StoreError::Io { path: out, error }.into()),
        Err(error) => Ok((book(None, Some(error.to_string())), grade)),
    }
}

fn write_log(out: &Path, text: &str) -> Result<(), StoreError> {
    let path = out.join("build.log");
    fs::write(&path, format!("{text}\n")).map_err(|error| StoreError::Io { path, error })
}

fn manifest(class: &Class, name: &str, program: String) -> Manifest {
    let plan = |(test, iterations): &(Arc<Test>, u64)| TestPlan {
        info: test.info.clone(),
        iterations: Some(*iterations),
        digest: test.digest().to_string(),
    };
    Manifest {
        format: Manifest::FORMAT,
        raftlab: env!("CARGO_PKG_VERSION").to_owned(),
        implementation: name.to_owned(),
        program: program + &secret_runs(class),
        seed: class.seed.to_string(),
        rules: "all".to_owned(),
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

fn crew(class: &Class, books: &[Book], stop: &Stop) -> Crew {
    let tests: Vec<Arc<Test>> = class.tests.iter().map(|(test, _)| test.clone()).collect();
    let planned: Vec<u64> = class.tests.iter().map(|(_, planned)| *planned).collect();
    let part = |(submission, book): (usize, &Book)| {
        let todo = |(test, (_, planned)): (usize, &(Arc<Test>, u64))| {
            (1..=*planned).filter(|iteration| book.ledger.lacks(test, *iteration)).collect()
        };
        Some(Part {
            submission,
            language: book.language?,
            folder: book.ledger.folder().to_owned(),
            todo: class.tests.iter().enumerate().map(todo).collect(),
            cuts: (0..tests.len()).map(|test| Mutex::new(book.ledger.cut(test))).collect(),
            quota: Quota::new(class.submission_time.unwrap_or_else(|| usual(planned.iter().sum()))),
            not_started: Default::default(),
        })
    };
    Crew {
        parts: books.iter().enumerate().filter_map(part).collect(),
        launcher: class.launcher.clone(),
        hello: hello(class),
        inspect: class.conditions.inspect,
        seed: class.seed,
        secret: class.secret,
        stop: stop.clone(),
        tests,
    }
}

/// Size limit of the in-memory file with the initial memory that all servers of a submission share, in bytes. Player
/// processes cannot write to other files.
const SHARED: u64 = 256 << 20;

/// Returns the greeting that all player processes receive.
fn hello(class: &Class) -> Hello {
    let confinement = Confinement {
        // The search for nondeterministic code reads the sources. This path is relative to the player's working
        // directory.
        reads: vec!["src".into()],
        file_size: SHARED,
        becomes_nobody: true,
        ..Confinement::default()
    };
    Hello {
        confinement,
        labs: class.labs.clone(),
        memory: class.memory,
        step_ms: u64::try_from(class.step.as_millis()).unwrap_or(u64::MAX),
    }
}

/// Handles the reports of the workers until all workers have finished.
fn listen(
    workers: Workers<Report>,
    books: &mut [Book],
    grades: &mut [Grade],
    listener: &mut dyn Listener,
) -> Result<(), GradeError> {
    let mut gaps = Vec::new();
    for event in workers {
        match event {
            Event::Report(Report::Finished { submission, test, result, trace }) => {
                let (ledger, grade) = (&mut books[submission].ledger, &mut grades[submission]);
                listener.run_finished(&grade.name, &result);
                if ledger.add(grade, test, *result, trace)? {
                    listener.graded(grades, submission);
                }
            }
            Event::Report(Report::Gaps(found)) => {
                for gap in found {
                    if !gaps.contains(&gap) {
                        listener.not_enforced(&gap);
                        gaps.push(gap);
                    }
                }
            }
            Event::Report(Report::Trouble(submission, text)) => {
                listener.trouble(&grades[submission].name, &text);
            }
            Event::Stuck(..) | Event::Idle => listener.tick(),
        }
    }
    Ok(())
}
