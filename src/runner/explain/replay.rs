//! Plays a run again, and records the steps before each of its findings.

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::thread;
use std::time::Duration;

use super::locate::LineFinder;
use super::location::Search;
use super::steps::{Step, Steps};
use crate::base::{Instant, Seed};
use crate::lab::Test;
use crate::runner::run::outcome::Finding;
use crate::runner::run::play::play_until;
use crate::runner::run::run_result::{Patience, Run};
use crate::runner::scheduling::watch::Watch;
use crate::trace::{Event, Sink};

/// How often the waiting thread looks at the replay.
const INTERVAL: Duration = Duration::from_millis(50);

/// One recording for each finding.
struct Recordings(Vec<Steps>);

impl Sink for Recordings {
    fn wants_acts(&self) -> bool {
        true
    }

    fn event(&mut self, at: Instant, event: &Event<'_>) {
        self.0.iter_mut().for_each(|steps| steps.event(at, event));
    }
}

impl LineFinder<'_> {
    /// Returns the steps before each finding, which must have an instant. The replay ends after the last one. It can take as
    /// long as the run, so only a single step that takes too long ends it, or `gives_up`.
    pub(super) fn replay(
        &self,
        test: &Arc<Test>,
        seed: Seed,
        run: &Run,
        findings: &[&Finding],
        gives_up: &dyn Fn() -> bool,
    ) -> Result<Vec<Vec<Step>>, Search> {
        let pulse = self.pulse.cloned().unwrap_or_default();
        let (sender, receiver) = mpsc::channel();
        let (test, config, beat, digest) = (test.clone(), self.config.clone(), pulse.clone(), run.digest);
        let end = Instant::START + run.figures.virtual_time;
        let findings: Vec<Finding> = findings.iter().copied().cloned().collect();
        // A run can block when it is played again. So another thread plays it, and this one can stop waiting.
        let work = move || {
            let at = |finding: &Finding| finding.at.unwrap_or_default();
            let steps = findings.iter().map(|finding| Steps::until(at(finding), finding.references(at(finding))));
            let recordings = Rc::new(RefCell::new(Recordings(steps.collect())));
            let until = findings.iter().map(at).max().unwrap_or_default();
            let again = play_until(&test, &config, seed, until, recordings.clone(), beat);
            // Only a whole run has a digest to compare.
            let is_same =
                if until < end { Instant::START + again.figures.virtual_time >= until } else { again.digest == digest };
            let steps: Vec<Vec<Step>> = recordings.borrow_mut().0.drain(..).map(Steps::finish).collect();
            // Sending fails if the caller has stopped waiting. That is fine.
            let _ = sender.send(if is_same { Ok(steps) } else { Err(Search::OtherRun) });
        };
        thread::Builder::new().spawn(work).map_err(|_| Search::GivenUp)?;
        let mut watch = Watch::new(pulse.clone());
        loop {
            match receiver.recv_timeout(INTERVAL) {
                Ok(steps) => return steps,
                Err(RecvTimeoutError::Disconnected) => return Err(Search::GivenUp),
                Err(RecvTimeoutError::Timeout) => {}
            }
            if gives_up() || watch.look(&[Patience::RealTime(self.patience)]).is_some() {
                pulse.cancel();
                return Err(Search::GivenUp);
            }
        }
    }
}
