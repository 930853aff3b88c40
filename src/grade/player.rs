//! The player's side of grading: a process of raftlab that confines itself, and then plays runs on request. The servers
//! of the submission run in WebAssembly, so they cannot access the memory of this process.
#![cfg(unix)]

use std::fs::File;
use std::io;
use std::os::fd::AsFd as _;
use std::process::ExitCode;
use std::sync::Arc;
use std::thread;
use std::time::Duration;

use crossbeam::channel::{self, Receiver, RecvTimeoutError, Sender};

use super::frames::Frames;
use super::protocol::{Answer, Confined, FRAME_MAX, Hello, Request, Serving};
use super::verdicts;
use crate::api::{ServiceKind, Submission, install_logger};
use crate::golang::Tester;
use crate::lab::{Lab, Test};
use crate::oracle::RuleSet;
use crate::runner::{
    Attempt, Locator, Patience, Played, Player, Pulse, Record, Recording, Rules, Run, RunResult, Suspects, Watch,
};
use crate::scenario::Variant;
use crate::sources::Listing;

/// Real time limit of a step, as a multiple of its processor time limit.
const REAL_PER_PROCESSOR: u32 = 3;

/// Interval between two checks of the current step.
const WATCH_INTERVAL: Duration = Duration::from_millis(100);

/// A player process's connection to the grader.
pub struct Supervised {
    frames: Frames,
    hello: Hello,
    pub(crate) solution: Option<crate::golang::Solution>,
    /// The tester of a solution in Go. It plays the course's tests as `raftlab test` does, so that seeds repeat there.
    pub(crate) tester: Option<Tester>,
    /// The submission's files, for the source lines of failures.
    pub(crate) listing: Listing,
}

impl Supervised {
    /// Accepts the connection from the grader, and confines this process. Calls `prepare` before that, while the
    /// process can still read the compiled submission.
    ///
    /// # Errors
    /// If there is no grader.
    pub fn prepared<T>(prepare: impl FnOnce() -> T) -> io::Result<(Supervised, T)> {
        let socket = rustix::io::fcntl_dupfd_cloexec(io::stdin(), 3)?;
        rustix::stdio::dup2_stdin(File::open("/dev/null")?.as_fd())?;
        let mut frames = Frames::of(socket);
        let hello: Hello = frames.receive()?.ok_or(io::ErrorKind::UnexpectedEof)?;
        let prepared = prepare();
        let gaps = hello.confinement.apply();
        frames.send(&Confined { gaps })?;
        Ok((Supervised { frames, hello, solution: None, tester: None, listing: Listing::default() }, prepared))
    }

    /// Plays runs on request until the grader closes the connection.
    pub fn serve(mut self, submission: Submission) -> ExitCode {
        match self.play_all(submission) {
            Ok(()) => ExitCode::SUCCESS,
            // The grader is gone.
            Err(_) => ExitCode::FAILURE,
        }
    }

    fn play_all(&mut self, submission: Submission) -> io::Result<()> {
        install_logger();
        let lab = self.hello.labs.lab().map_err(io::Error::other)?;
        self.frames.send(&Serving {
            kv: self
                .solution
                .as_ref()
                .map_or(submission.kv.is_some(), |solution| solution.has_started(ServiceKind::KeyValue)),
            labs: self
                .solution
                .iter()
                .flat_map(|solution| &solution.labs)
                .filter(|lab| lab.1)
                .map(|lab| 1 << lab.0 as u8)
                .sum(),
            controller: submission.has(ServiceKind::Controller),
            shards: submission.has(ServiceKind::Sharded),
            snapshots: submission.has_snapshots,
        })?;
        let pulse = Pulse::default();
        let (todo, requests) = channel::bounded(1);
        let (answers, done) = channel::bounded(1);
        let beat = pulse.clone();
        let mut played = lab.clone();
        if let Some(tester) = self.tester {
            tester.adapt(&mut played, &self.hello.labs);
        }
        let costing: RuleSet = self.hello.rules.parse().map_err(io::Error::other)?;
        for test in played
            .parts
            .iter_mut()
            .flat_map(|part| &mut part.tests)
            .filter(|test| !Variant::RacesCost.is_in(&test.parameters))
        {
            Variant::RacesAreFree.set(Arc::make_mut(&mut Arc::make_mut(test).parameters));
        }
        let listing = self.listing.clone();
        thread::spawn(move || {
            work([&lab, &played], (Player::of(submission), costing), &listing, &beat, &requests, &answers)
        });
        while let Some(request) = self.frames.receive::<Request>()? {
            let (answer, trace) = match todo.send(request.clone()) {
                Ok(()) => self.wait(&request, &done, &pulse)?,
                Err(_) => return Err(io::ErrorKind::BrokenPipe.into()),
            };
            self.frames.send(&answer)?;
            trace.map_or(Ok(()), |trace| self.frames.send_bytes(&trace))?;
            if answer.last {
                // The worker thread may be stuck in its run, so the process has to end.
                std::process::exit(0);
            }
        }
        Ok(())
    }

    /// Waits for the answer to a request. If one step of the run takes too long, returns an answer that says so.
    fn wait(&self, request: &Request, done: &Receiver<Done>, pulse: &Pulse) -> io::Result<Done> {
        let step = Duration::from_millis(self.hello.step_ms);
        let limits = [Patience::ProcessorTime(step), Patience::RealTime(step * REAL_PER_PROCESSOR)];
        let mut watch = Watch::new(pulse.clone());
        loop {
            match done.recv_timeout(WATCH_INTERVAL) {
                Ok(done) => return Ok(done),
                Err(RecvTimeoutError::Disconnected) => return Err(io::ErrorKind::BrokenPipe.into()),
                Err(RecvTimeoutError::Timeout) => {
                    if let Some(run) = watch.look(&limits) {
                        let lab = self.hello.labs.lab().map_err(io::Error::other)?;
                        let test = find(&lab, request).ok_or(io::ErrorKind::NotFound)?;
                        let record = record(test, request, run, Duration::ZERO);
                        return Ok((Answer { record, locations: vec![], trace: false, last: true }, None));
                    }
                }
            }
        }
    }
}

/// An answer, and the trace that belongs to it.
type Done = (Answer, Option<Vec<u8>>);

/// Plays the requested runs one after the other. `played` is `lab` in the edition of the submission.
fn work(
    [lab, played]: [&Lab; 2],
    (player, costing): (Player, RuleSet),
    listing: &Listing,
    pulse: &Pulse,
    requests: &Receiver<Request>,
    answers: &Sender<Done>,
) {
    let suspects = Suspects::default();
    while let Ok(request) = requests.recv() {
        // This ends the process. The grader then reports that there was no answer.
        let Some(test) = find(lab, &request) else { return };
        let adapted = played.tests().find(|adapted| adapted.info.name == test.info.name).unwrap_or(test);
        let attempt = Attempt { test: adapted, player, seed: request.seed, pulse: pulse.clone(), suspects: &suspects };
        let recording = if request.trace { Recording::Failed } else { Recording::Nothing };
        let Played { run, cpu, trace, error: _ } = verdicts::play(&attempt, costing, recording, request.twice);
        // A submission can print more than fits into a frame. The result is more important than the trace.
        let trace = trace.and_then(|trace| trace.compressed().ok()).filter(|trace| trace.len() <= FRAME_MAX);
        // The main thread watches the steps, so this needs no patience of its own.
        let player = Player { rules: Rules { watching: costing, ..player.rules }, ..player };
        let locator = Locator { player, listing, patience: Duration::MAX, pulse: Some(pulse) };
        let locations = if request.trace { locator.failure(adapted, request.seed, &run) } else { vec![] };
        let record = record(test, &request, run, cpu);
        // A new process frees the names that the submission has used. Otherwise, they could affect the next run.
        let last = crate::wasm::names_are_many() || crate::golang::names_are_many();
        let answer = Answer { record, locations, trace: trace.is_some(), last };
        if answers.send((answer, trace)).is_err() {
            return;
        }
    }
}

/// Returns the requested test, if it is the same in this process.
fn find<'a>(lab: &'a Lab, request: &Request) -> Option<&'a Arc<Test>> {
    lab.tests().find(|test| test.path() == request.test && test.digest().to_string() == request.digest)
}

fn record(test: &Test, request: &Request, run: Run, cpu: Duration) -> Record {
    let (test, iteration, seed) = (test.info.clone(), request.iteration, request.seed);
    Record::of(&RunResult { test, iteration, seed, run, cpu, trace: None })
}
