//! The player's side of grading: a process of raftlab that confines itself, and then plays runs on request. The servers
//! of the submission run in WebAssembly, so they cannot access the memory of this process.
#![cfg(unix)]

use std::fs::File;
use std::os::fd::AsFd as _;
use std::path::Path;
use std::process::ExitCode;
use std::sync::Arc;
use std::time::Duration;
use std::{io, thread};

use crossbeam::channel::{self, Receiver, RecvTimeoutError, Sender};

use super::frames::FramedSocket;
use super::protocol::{
    ConfinedMessage, FRAME_MAX, HelloMessage, ReadyMessage, ReplyAttachment, RunQuery, RunReply, WorkerRequest,
};
use crate::analysis::diagnosis::{Diagnoser, Diagnosis};
use crate::api::install_logger;
use crate::lang::go::CourseTester;
use crate::lang::source::Listing;
use crate::runner::{
    NondeterminismSuspects, PreparedRun, RecordingPolicy, RuleSettings, Run, RunConfig, RunOutput, RunProgress,
    RunRecord, RunResult, StepTimeout, StepWatchdog,
};
use crate::tester::cluster::{Implementation, LabKind, TesterSettings};
use crate::tester::lab::{Lab, Test};

/// Real time limit of a step, as a multiple of its processor time limit.
const REAL_PER_PROCESSOR: u32 = 3;

/// Interval between two checks of the current step.
const WATCH_INTERVAL: Duration = Duration::from_millis(100);

/// Graded runs are played like those of `raftlab test`. The policy only judges them afterwards.
pub(in crate::grade) const RULES: RuleSettings = RuleSettings { keep_going: true, ..RuleSettings::ALL };

/// Plays a failed run again, and returns what its diagram shows. Reports are in a higher layer, so the caller provides this.
type DiagramRecorder = fn(&PreparedRun<'_>, &Listing) -> Option<Vec<u8>>;

/// A player process's connection to the grader.
pub(crate) struct GraderConnection {
    frames: FramedSocket,
    hello: HelloMessage,
    /// The tester of a solution in Go. It plays the course's tests as `raftlab test` does, so that seeds repeat there.
    pub(crate) tester: Option<CourseTester>,
    /// The submission's files, for the source lines of failures.
    pub(crate) listing: Listing,
    pub(crate) recorder: DiagramRecorder,
}

impl GraderConnection {
    /// Accepts the connection from the grader, and confines this process. Calls `prepare` before that, while the
    /// process can still read the compiled submission. It gets the settings of the staff's tester, if there is one.
    pub(crate) fn prepared_for<T>(
        prepare: impl FnOnce(Option<TesterSettings>) -> T,
    ) -> io::Result<(GraderConnection, T)> {
        let socket = rustix::io::fcntl_dupfd_cloexec(io::stdin(), 3)?;
        rustix::stdio::dup2_stdin(File::open("/dev/null")?.as_fd())?;
        let mut frames = FramedSocket::of(socket);
        let hello: HelloMessage = frames.receive()?.ok_or(io::ErrorKind::UnexpectedEof)?;
        let prepared = prepare(hello.labs.tester);
        let gaps = hello.confinement.apply();
        frames.send(&ConfinedMessage { gaps })?;
        Ok((
            GraderConnection { frames, hello, tester: None, listing: Listing::default(), recorder: |_, _| None },
            prepared,
        ))
    }

    /// Plays runs on request until the grader closes the connection.
    pub(crate) fn serve_with(mut self, implementation: Implementation) -> ExitCode {
        match self.play_all(RunConfig::new(implementation, RULES).allowing_storms()) {
            Ok(()) => ExitCode::SUCCESS,
            // The grader is gone.
            Err(_) => ExitCode::FAILURE,
        }
    }

    fn play_all(&mut self, config: RunConfig) -> io::Result<()> {
        install_logger();
        let lab = self.hello.labs.lab().map_err(io::Error::other)?;
        let labs = LabKind::ALL.into_iter().filter(|lab| config.factory.has(*lab)).collect();
        let (snapshots, hides_snapshots) = (config.factory.has_snapshots(), config.factory.hides_snapshots());
        self.frames.send(&ReadyMessage { labs, snapshots, hides_snapshots })?;
        let pulse = RunProgress::default();
        let (todo, requests) = channel::bounded(1);
        let (answers, done) = channel::bounded(1);
        let beat = pulse.clone();
        let mut played = lab.clone();
        if let Some(tester) = self.tester {
            tester.adapt(&mut played, &self.hello.labs);
        }
        let (listing, recorder) = (self.listing.clone(), self.recorder);
        thread::spawn(move || work([&lab, &played], &config, (&listing, recorder), &beat, &requests, &answers));
        while let Some(request) = self.frames.receive::<WorkerRequest>()? {
            let (answer, attachment) = match todo.send(request.clone()) {
                Ok(()) => self.wait(&request, &done, &pulse)?,
                Err(_) => return Err(io::ErrorKind::BrokenPipe.into()),
            };
            self.frames.send(&answer)?;
            attachment.map_or(Ok(()), |bytes| self.frames.send_bytes(&bytes))?;
            if answer.last {
                // The worker thread may be stuck in its run, so the process has to end.
                std::process::exit(0);
            }
        }
        Ok(())
    }

    /// Waits for the answer to a request. If one step of the run takes too long, returns an answer that says so.
    fn wait(
        &self,
        request: &WorkerRequest,
        done: &Receiver<ReplyWithAttachment>,
        pulse: &RunProgress,
    ) -> io::Result<ReplyWithAttachment> {
        let step = Duration::from_millis(self.hello.step_ms);
        let limits = [StepTimeout::ProcessorTime(step), StepTimeout::RealTime(step * REAL_PER_PROCESSOR)];
        let mut watch = StepWatchdog::new(pulse.clone());
        loop {
            match done.recv_timeout(WATCH_INTERVAL) {
                Ok(done) => return Ok(done),
                Err(RecvTimeoutError::Disconnected) => return Err(io::ErrorKind::BrokenPipe.into()),
                Err(RecvTimeoutError::Timeout) => {
                    if let Some(run) = watch.check(&limits) {
                        let lab = self.hello.labs.lab().map_err(io::Error::other)?;
                        let test = find(&lab, request).ok_or(io::ErrorKind::NotFound)?;
                        let record = record(test, request, run, Duration::ZERO);
                        return Ok((RunReply { record, found: None, is_followed: false, last: true }, None));
                    }
                }
            }
        }
    }
}

/// An answer, and the attachment that belongs to it.
type ReplyWithAttachment = (RunReply, Option<Vec<u8>>);

/// Plays the requested runs one after the other. `played` is `lab` in the edition of the submission.
fn work(
    [lab, played]: [&Lab; 2],
    config: &RunConfig,
    (listing, recorder): (&Listing, DiagramRecorder),
    pulse: &RunProgress,
    requests: &Receiver<WorkerRequest>,
    answers: &Sender<ReplyWithAttachment>,
) {
    let suspects = NondeterminismSuspects::default();
    while let Ok(request) = requests.recv() {
        // This ends the process. The grader then reports that there was no answer.
        let Some(test) = find(lab, &request) else { return };
        let adapted = played.tests().find(|adapted| adapted.info.name == test.info.name).unwrap_or(test);
        let attempt =
            PreparedRun { test: adapted, config, seed: request.seed, pulse: pulse.clone(), suspects: &suspects };
        let (record, found, attachment) = match &request.wish {
            RunQuery::Result { twice } => {
                let RunOutput { run, cpu, .. } = attempt.run(RecordingPolicy::Nothing, *twice);
                (record(test, &request, run, cpu), None, None)
            }
            RunQuery::Lines(record, attachment) => {
                let Some(RunResult { run, .. }) =
                    record.clone().result(test.info.clone(), Path::new(""), config.wording())
                else {
                    return;
                };
                let attachment = match attachment {
                    ReplyAttachment::Nothing => None,
                    ReplyAttachment::Trace => {
                        attempt.run(RecordingPolicy::All, false).trace.and_then(|trace| trace.compressed().ok())
                    }
                    ReplyAttachment::Drawing => recorder(&attempt, listing),
                };
                // A submission can print more than fits into a frame.
                let attachment = attachment.filter(|bytes| bytes.len() <= FRAME_MAX);
                (RunRecord::clone(record), lines(&attempt, adapted, &run, listing), attachment)
            }
        };
        // A new process frees the names that the submission has used. Otherwise, they could affect the next run.
        let last = crate::lang::rust::wasm::names_are_many() || crate::lang::go::names_are_many();
        let answer = RunReply { record, found, is_followed: attachment.is_some(), last };
        if answers.send((answer, attachment)).is_err() {
            return;
        }
    }
}

/// Searches the source lines behind the outcome of a run.
fn lines(attempt: &PreparedRun<'_>, test: &Arc<Test>, run: &Run, listing: &Listing) -> Option<Diagnosis> {
    // The main thread watches the steps, so this needs no step timeout of its own.
    let locator = Diagnoser {
        config: attempt.config,
        listing,
        step_timeout: Duration::MAX,
        pulse: Some(&attempt.pulse),
        probed: None,
    };
    locator.findings(test, attempt.seed, run, &[run.outcome.finding()?], &|| false).pop()
}

/// Returns the requested test, if it is the same in this process.
fn find<'a>(lab: &'a Lab, request: &WorkerRequest) -> Option<&'a Arc<Test>> {
    lab.tests().find(|test| test.path() == request.test && test.digest().to_string() == request.digest)
}

fn record(test: &Test, request: &WorkerRequest, run: Run, cpu: Duration) -> RunRecord {
    let (test, iteration, seed) = (test.info.clone(), request.iteration, request.seed);
    RunRecord::of(&RunResult { test, iteration, seed, run, cpu, trace: None, wording: Default::default() })
}
