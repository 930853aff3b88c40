//! How a run can end.

use crate::sim::base::{Incarnation, Instant, ServerId};
use crate::sim::evidence::{Fact, FactReferences, Vocabulary};
use crate::tester::cluster::{Check, CheckDemand, Circumstances, RunLimit};
use crate::tester::lab::TestInfo;
use crate::tester::rules::goroutines::KEPT_LOCK;
use crate::tester::rules::{FindingRank, RaftStage, RuleTopic, Severity, Violation, properties, rule_named};

/// The name of the finding for runs that ended at a `todo!`.
pub(crate) const NOT_WRITTEN: &str = "not written yet";

/// The name of the finding for a history whose check has reached its limit.
pub(in crate::runner) const UNDECIDED: &str = RunLimit::LinearizabilitySearch.name();

/// The name of the finding for a server that has died after it needed something that raftlab lacks.
pub(in crate::runner) const UNSUPPORTED: &str = RunLimit::Environment.name();

/// How a run ended.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum RunOutcome {
    /// All checks and rules passed.
    Passed,
    /// A check of the test failed.
    Failed(Finding),
    /// A rule was broken.
    Violated(Finding),
    Panicked(Finding),
    /// The run is deadlocked, or one of its steps did not end.
    Stuck(Finding),
    OverLimit(Finding),
    /// The same seed gave two different runs.
    Nondeterministic(Finding),
    /// The process that played the run crashed or stopped answering. Only code that plays runs in separate processes
    /// can report this.
    Died(Finding),
}

/// Describes a problem of a run.
#[derive(Clone, PartialEq, Eq, Debug, serde::Serialize, serde::Deserialize)]
pub(crate) struct Finding {
    /// The broken rule or the failed check.
    pub(crate) rule: String,
    /// The instant, or none if it is unknown.
    pub(crate) at: Option<Instant>,
    pub(crate) servers: Vec<ServerId>,
    /// The contradicting facts.
    pub(crate) evidence: Vec<Fact>,
    /// The place in the implementation's source, as `file:line:column`, if it is known.
    pub(crate) place: Option<String>,
    /// For a panic in Go, the function with the statement that has failed.
    pub(crate) function: Option<String>,
    /// For a lack of progress, when the servers have overcome it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) recovered: Option<Instant>,
    /// The circumstances, or none if they are unknown.
    #[serde(skip)]
    pub(crate) circumstances: Option<Circumstances>,
}

impl Finding {
    /// Creates a finding that only has a rule or check and its evidence.
    pub(crate) fn new(rule: &str, evidence: Vec<Fact>) -> Finding {
        Finding {
            rule: rule.to_owned(),
            at: None,
            servers: vec![],
            evidence,
            place: None,
            function: None,
            recovered: None,
            circumstances: None,
        }
    }

    /// Returns what the evidence refers to. If servers are involved, this includes the failure at `at`.
    pub(crate) fn references(&self, at: Instant) -> FactReferences {
        let mut references = FactReferences::in_facts(&self.evidence);
        references.servers.extend(&self.servers);
        if !references.servers.is_empty() {
            references.instants.insert(at);
        }
        references
    }

    /// Returns whether only the slow machine has shown it.
    pub(crate) fn has_delayed_schedule(&self) -> bool {
        self.evidence.iter().any(Fact::has_delayed_schedule)
    }

    /// Returns whether the finding has this subject, whether it is about a rule, a check or a limit.
    pub(crate) fn is_about(&self, subject: RuleTopic) -> bool {
        if let Some(rule) = properties(&self.rule) {
            return rule.is_about(subject);
        }
        match Check::named(&self.rule).map(Check::demand) {
            Some(CheckDemand::Traffic) => subject == RuleTopic::Traffic,
            Some(CheckDemand::Size) => subject == RuleTopic::Sizes,
            Some(CheckDemand::Progress) => subject == RuleTopic::Progress,
            Some(CheckDemand::Result) => false,
            None if self.rule == RunLimit::Hang.name() => subject == RuleTopic::Progress,
            None => self.rule == RunLimit::Messages.name() && subject == RuleTopic::Traffic,
        }
    }

    /// Returns whether the finding only says that a server sends too much.
    pub(crate) fn is_only_traffic(&self) -> bool {
        self.is_about(RuleTopic::Traffic) && !self.is_about(RuleTopic::Progress)
    }

    /// Returns whether the finding says that a client has got a wrong answer, if its test has clients.
    pub(crate) fn is_result_of_service(&self) -> bool {
        self.is_about(RuleTopic::Service)
            || Check::named(&self.rule).is_some_and(|check| check.demand() == CheckDemand::Result)
    }

    /// Returns whether it names a call of a client that has not returned.
    pub(crate) fn has_open_call(&self) -> bool {
        self.evidence.iter().any(|fact| matches!(fact, Fact::CallNotReturned { .. }))
    }

    /// Returns whether it is an error about something that has not happened.
    pub(crate) fn is_standstill(&self) -> bool {
        self.is_blockage() || self.is_about(RuleTopic::Progress) && self.severity().is_error()
    }

    /// Returns whether a server has stopped answering, because of a deadlock or of a lock that a sleeping goroutine keeps.
    pub(crate) fn is_blockage(&self) -> bool {
        self.rule == "deadlock" || self.rule == KEPT_LOCK
    }

    /// Returns whether raftlab has ended the run because nothing was new.
    pub(crate) fn is_ended_hang(&self) -> bool {
        self.evidence.contains(&Fact::HangEndedRun {})
    }

    /// Returns whether raftlab has ended the run, although its test might still have passed.
    pub(crate) fn has_ended_run(&self) -> bool {
        self.is_ended_hang() || self.evidence.contains(&Fact::StormEndedRun {})
    }

    /// Returns whether a run in this language only has this finding if hangs end it, as in a check.
    pub(crate) fn needs_end_of_hangs(&self, terms: &Vocabulary) -> bool {
        let is_storm_in_rust = *terms == Vocabulary::Rust && self.is_request_storm();
        self.is_ended_hang() || is_storm_in_rust
    }

    pub(crate) fn is_request_storm(&self) -> bool {
        matches!(self.evidence.first(), Some(Fact::RequestStorm { .. }))
    }

    pub(crate) fn is_panic(&self) -> bool {
        matches!(self.evidence.first(), Some(Fact::Panicked { .. }))
    }

    /// Returns the name of the duty that a wrong step has missed, if that step is the finding.
    pub(crate) fn missed_duty(&self) -> Option<&str> {
        match self.evidence.first() {
            Some(Fact::MissedDuty { duty, .. }) => Some(duty),
            _ => None,
        }
    }

    /// Returns the variable of a data race.
    pub(crate) fn variable(&self) -> Option<&str> {
        match self.evidence.first() {
            Some(Fact::DataRace { variable }) => Some(variable),
            _ => None,
        }
    }

    pub(crate) fn is_race(&self) -> bool {
        crate::sim::evidence::race_in(&self.evidence).is_some()
    }

    /// Returns the severity. Findings that are not about a rule, such as failed checks and panics, have the highest
    /// severity.
    pub(crate) fn severity(&self) -> Severity {
        rule_named(&self.rule).map_or(Severity::Safety, |rule| rule.severity_with(&self.evidence, RaftStage::default()))
    }

    /// Like [`Finding::severity`], but a rule is only a warning in the parts before the one that demands it.
    pub(crate) fn severity_in(&self, test: &TestInfo) -> Severity {
        rule_named(&self.rule).map_or(Severity::Safety, |rule| rule.severity_with(&self.evidence, test.stage()))
    }

    /// Returns the rank that the finding has by itself, whether or not it has failed a test of the course.
    pub(crate) fn rank_in(&self, test: &TestInfo) -> FindingRank {
        if !self.severity().is_error() {
            return FindingRank::Warning;
        }
        rule_named(&self.rule).map_or(FindingRank::Safety, |rule| rule.rank_in(test.stage()))
    }
}

impl RunOutcome {
    /// Returns the outcome's name in JSON.
    pub(crate) const fn name(&self) -> &'static str {
        match self {
            RunOutcome::Passed => "passed",
            RunOutcome::Failed(_) => "failed",
            RunOutcome::Violated(_) => "violated",
            RunOutcome::Panicked(_) => "panicked",
            RunOutcome::Stuck(_) => "stuck",
            RunOutcome::OverLimit(_) => "over-limit",
            RunOutcome::Nondeterministic(_) => "nondeterministic",
            RunOutcome::Died(_) => "died",
        }
    }

    pub(crate) const fn passed(&self) -> bool {
        matches!(self, RunOutcome::Passed)
    }

    /// Returns what is wrong, or none if the run passed.
    pub(crate) const fn finding(&self) -> Option<&Finding> {
        match self {
            RunOutcome::Passed => None,
            RunOutcome::Failed(finding)
            | RunOutcome::Violated(finding)
            | RunOutcome::Panicked(finding)
            | RunOutcome::Stuck(finding)
            | RunOutcome::OverLimit(finding)
            | RunOutcome::Nondeterministic(finding)
            | RunOutcome::Died(finding) => Some(finding),
        }
    }

    pub(crate) const fn finding_mut(&mut self) -> Option<&mut Finding> {
        match self {
            RunOutcome::Passed => None,
            RunOutcome::Failed(finding)
            | RunOutcome::Violated(finding)
            | RunOutcome::Panicked(finding)
            | RunOutcome::Stuck(finding)
            | RunOutcome::OverLimit(finding)
            | RunOutcome::Nondeterministic(finding)
            | RunOutcome::Died(finding) => Some(finding),
        }
    }

    /// Creates the outcome with this name. Returns none if the name is unknown, if a failure has no finding, or if
    /// `passed` has one.
    pub(crate) fn named(name: &str, finding: Option<Finding>) -> Option<RunOutcome> {
        let wrong = match (name, finding) {
            ("passed", None) => return Some(RunOutcome::Passed),
            (_, finding) => finding?,
        };
        match name {
            "failed" => Some(RunOutcome::Failed(wrong)),
            "violated" => Some(RunOutcome::Violated(wrong)),
            "panicked" => Some(RunOutcome::Panicked(wrong)),
            "stuck" => Some(RunOutcome::Stuck(wrong)),
            "over-limit" => Some(RunOutcome::OverLimit(wrong)),
            "nondeterministic" => Some(RunOutcome::Nondeterministic(wrong)),
            "died" => Some(RunOutcome::Died(wrong)),
            _ => None,
        }
    }
}

impl From<&Violation> for Finding {
    fn from(violation: &Violation) -> Finding {
        let Violation { rule, at, servers, evidence } = violation.clone();
        Finding { at: Some(at), servers, ..Finding::new(rule, evidence) }
    }
}

/// Returns the server to which a group of tasks belongs, such as `S2.1`. Returns none for the harness.
pub(super) fn server_of_group(name: &str) -> Option<ServerId> {
    name.parse::<Incarnation>().ok().map(|life| life.server)
}
