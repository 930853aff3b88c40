//! The released result of one run.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use crate::base::{Instant, Seed, ServerId};
use crate::cluster::{Circumstances, Failure, Figures};
use crate::compat::view::{View, view};
use crate::compat::wording::wording;
use crate::fact::Fact;
use crate::lab::TestInfo;
use crate::oracle::{Severity, Shown, Violation};
use crate::runner::{Gives, Patience, internal as own};
use crate::sim::Beat;
use crate::trace::Digest;

/// Describes a problem of a run.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Finding {
    /// The broken rule or the failed check.
    pub rule: String,
    /// The instant, or none if it is unknown.
    pub at: Option<Instant>,
    /// The servers that are involved.
    pub servers: Vec<ServerId>,
    /// The contradicting facts.
    pub evidence: Vec<Fact>,
    /// The place in the implementation's source, as `file:line:column`, if it is known.
    pub place: Option<String>,
    /// The circumstances, or none if they are unknown.
    pub circumstances: Option<Circumstances>,
}

view! {
    Finding
    same: rule, at, servers, place, circumstances;
    viewed: evidence;
    others: function = None, recovered = None;
}

impl Finding {
    /// Creates a finding that only has a rule or check and its evidence.
    pub fn new(rule: &str, evidence: Vec<Fact>) -> Finding {
        Finding::of(&own::Finding::new(rule, evidence.own()))
    }

    /// Returns the severity. Findings that are not about a rule, such as failed checks and panics, have the highest
    /// severity.
    pub fn severity(&self) -> Severity {
        self.own().severity()
    }

    /// Like [`Finding::severity`], but a rule is only a warning in the parts before the one that demands it.
    pub fn severity_in(&self, test: &TestInfo) -> Severity {
        self.own().severity_in(test)
    }
}

impl From<&Failure> for Finding {
    fn from(failure: &Failure) -> Finding {
        let Failure { check, at, servers, evidence } = failure.clone();
        Finding { at: Some(at), servers, ..Finding::new(check, evidence) }
    }
}

impl From<&Violation> for Finding {
    fn from(violation: &Violation) -> Finding {
        let Violation { rule, at, servers, evidence } = violation.clone();
        Finding { at: Some(at), servers, ..Finding::new(rule, evidence) }
    }
}

/// How a run ended.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Outcome {
    /// All checks and rules passed.
    Passed,
    /// A check of the test failed.
    Failed(Finding),
    /// A rule was broken.
    Violated(Finding),
    /// The implementation panicked.
    Panicked(Finding),
    /// The run is deadlocked, or one of its steps did not end.
    Stuck(Finding),
    /// A limit was reached.
    OverLimit(Finding),
    /// The same seed gave two different runs.
    Nondeterministic(Finding),
    /// The process that played the run crashed or stopped answering. Only code that plays runs in separate processes
    /// can report this.
    Died(Finding),
}

impl View for Outcome {
    type Own = own::Outcome;

    fn of(own: &own::Outcome) -> Outcome {
        match own {
            own::Outcome::Passed => Outcome::Passed,
            own::Outcome::Failed(finding) => Outcome::Failed(Finding::of(finding)),
            own::Outcome::Violated(finding) => Outcome::Violated(Finding::of(finding)),
            own::Outcome::Panicked(finding) => Outcome::Panicked(Finding::of(finding)),
            own::Outcome::Stuck(finding) => Outcome::Stuck(Finding::of(finding)),
            own::Outcome::OverLimit(finding) => Outcome::OverLimit(Finding::of(finding)),
            own::Outcome::Nondeterministic(finding) => Outcome::Nondeterministic(Finding::of(finding)),
            own::Outcome::Died(finding) => Outcome::Died(Finding::of(finding)),
        }
    }

    fn own(&self) -> own::Outcome {
        own::Outcome::named(self.name(), self.finding().map(Finding::own))
            .expect("stored results need the released names")
    }
}

// Constant functions cannot convert.
impl Outcome {
    /// Returns the outcome's name in JSON.
    pub const fn name(&self) -> &'static str {
        match self {
            Outcome::Passed => "passed",
            Outcome::Failed(_) => "failed",
            Outcome::Violated(_) => "violated",
            Outcome::Panicked(_) => "panicked",
            Outcome::Stuck(_) => "stuck",
            Outcome::OverLimit(_) => "over-limit",
            Outcome::Nondeterministic(_) => "nondeterministic",
            Outcome::Died(_) => "died",
        }
    }

    /// Returns whether the run passed.
    pub const fn passed(&self) -> bool {
        matches!(self, Outcome::Passed)
    }

    /// Returns what is wrong, or none if the run passed.
    pub const fn finding(&self) -> Option<&Finding> {
        match self {
            Outcome::Passed => None,
            Outcome::Failed(finding)
            | Outcome::Violated(finding)
            | Outcome::Panicked(finding)
            | Outcome::Stuck(finding)
            | Outcome::OverLimit(finding)
            | Outcome::Nondeterministic(finding)
            | Outcome::Died(finding) => Some(finding),
        }
    }

    /// Like [`Outcome::finding`], but mutable.
    pub const fn finding_mut(&mut self) -> Option<&mut Finding> {
        match self {
            Outcome::Passed => None,
            Outcome::Failed(finding)
            | Outcome::Violated(finding)
            | Outcome::Panicked(finding)
            | Outcome::Stuck(finding)
            | Outcome::OverLimit(finding)
            | Outcome::Nondeterministic(finding)
            | Outcome::Died(finding) => Some(finding),
        }
    }

    /// Creates the outcome with this name. Returns none if the name is unknown, if a failure has no finding, or if
    /// `passed` has one.
    pub fn named(name: &str, finding: Option<Finding>) -> Option<Outcome> {
        View::of(&own::Outcome::named(name, finding.own()))
    }
}

/// The result of a run.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Run {
    /// How the run ended.
    pub outcome: Outcome,
    /// Whether the test's own checks passed, regardless of the rules. They include linearizability where the course's
    /// tester checks it. None if that is unknown, for example because the run was stopped.
    pub checks_met: Option<bool>,
    /// All other findings, the most serious first: warnings, and errors after which the run continued.
    pub also: Vec<Finding>,
    /// The digest of all events.
    pub digest: Digest,
    /// Number of events.
    pub events: u64,
    /// Virtual time, RPCs, bytes and ops.
    pub figures: Figures,
    /// For each election, the time until a leader served again.
    pub reelections: Vec<Duration>,
    /// Which information the implementation gave to the rules.
    pub shown: Shown,
}

impl View for Run {
    type Own = own::Run;

    fn of(own: &own::Run) -> Run {
        Run {
            outcome: View::of(&own.outcome),
            checks_met: own.checks_met,
            also: View::of(&own.also),
            digest: own.digest,
            events: own.events,
            figures: own.figures,
            reelections: own.reelections.clone(),
            shown: View::of(&Gives::of(own.shown, own.measured, own.profile)),
        }
    }

    fn own(&self) -> own::Run {
        let gives = self.shown.own();
        own::Run {
            checks_met: self.checks_met,
            also: self.also.own(),
            digest: self.digest,
            events: self.events,
            figures: self.figures,
            reelections: self.reelections.clone(),
            shown: gives.shown,
            measured: gives.measured,
            profile: gives.profile(),
            ..own::Run::without_end(self.outcome.own())
        }
    }
}

impl Run {
    /// The result of a run that was aborted because one step exceeded `patience`. `beat` is what the run was doing.
    pub fn given_up(patience: Patience, beat: &Beat) -> Run {
        Run::of(&own::Run::given_up(patience, beat))
    }

    /// Returns all findings, that of the outcome first.
    pub fn findings(&self) -> impl Iterator<Item = &Finding> {
        self.outcome.finding().into_iter().chain(&self.also)
    }

    /// The result of a run that had to be aborted. Only its outcome is known.
    pub fn without_end(outcome: Outcome) -> Run {
        Run::of(&own::Run::without_end(outcome.own()))
    }
}

/// The result of one run.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct RunResult {
    /// The test.
    pub test: Arc<TestInfo>,
    /// The iteration, counted from 1.
    pub iteration: u64,
    /// The run's seed.
    pub seed: Seed,
    /// The run itself.
    pub run: Run,
    /// Processor time that it used.
    pub cpu: Duration,
    /// Path of its trace, if it wrote one.
    pub trace: Option<PathBuf>,
}

impl View for RunResult {
    type Own = own::RunResult;

    fn of(own: &own::RunResult) -> RunResult {
        let own::RunResult { iteration, seed, cpu, .. } = *own;
        RunResult { test: own.test.clone(), iteration, seed, run: Run::of(&own.run), cpu, trace: own.trace.clone() }
    }

    fn own(&self) -> own::RunResult {
        let RunResult { test, iteration, seed, run, cpu, trace } = self.clone();
        own::RunResult { wording: wording(&test), test, iteration, seed, run: run.own(), cpu, trace }
    }
}
