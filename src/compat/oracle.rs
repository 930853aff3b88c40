//! The released results of rules.

use std::time::Duration;

use super::fact::Fact;
use super::trace::{Event, Sink};
use super::view::{View, view};
use super::wording::terms;
use crate::base::{Instant, Profile, ServerId};
use crate::oracle::{Needs, Rule, RuleSet, Severity, internal as own};
use crate::runner::Gives;

/// A broken rule, with the evidence.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Violation {
    /// The rule's name, such as `election safety`.
    pub rule: &'static str,
    /// When the rule was broken.
    pub at: Instant,
    /// The servers involved.
    pub servers: Vec<ServerId>,
    /// The facts that contradict each other.
    pub evidence: Vec<Fact>,
}

view! {
    Violation
    same: rule, at, servers;
    viewed: evidence;
}

/// What an implementation has shown, in one run or in many runs.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, serde::Serialize, serde::Deserialize)]
#[serde(transparent)]
pub struct Shown {
    pub(super) own: Gives,
}

impl View for Shown {
    type Own = Gives;

    fn of(own: &Gives) -> Shown {
        Shown { own: *own }
    }

    fn own(&self) -> Gives {
        self.own
    }
}

impl Shown {
    /// Returns the most heartbeats that a leader has sent to one server in a second, or none if none was seen.
    pub fn most_heartbeats(self) -> Option<usize> {
        self.own.measured.heartbeats_per_second
    }

    /// Returns the longest time without a leader to which the five-second limit applied, or none if it never did.
    pub fn longest_election(self) -> Option<Duration> {
        self.own.measured.limited_election_us.map(Duration::from_micros)
    }

    /// Records whether the run has a sharded service. Only then can servers show their shards.
    #[must_use]
    pub fn in_groups(self, groups: bool) -> Shown {
        let mut own = self.own;
        own.shown = own.shown.in_groups(groups);
        Shown { own }
    }

    /// Whether any rule was checked at all.
    pub fn is_watched(self) -> bool {
        self.own.shown.is_watched()
    }

    /// Whether a rule with these needs could be checked.
    pub fn meets(self, needs: Needs) -> bool {
        self.own.shown.meets(needs)
    }

    /// Returns whether the servers have shown all variables. Without commands, only those of elections count.
    pub fn has_whole_state(self, has_commands: bool) -> bool {
        self.own.shown.has_whole_state(has_commands)
    }

    /// Returns what a rule lacks, in words, or none if it could be checked.
    pub fn lack_of(self, rule: &Rule) -> Option<String> {
        self.own.shown.lack_of(rule, self.own.profile(), &terms())
    }

    /// Returns what a rule with these needs lacks, in words, or none if it could be checked.
    pub fn lacks(self, needs: Needs) -> Option<&'static str> {
        self.own.shown.lacks(needs, &terms())
    }

    /// Combines what was shown in different runs.
    #[must_use]
    pub fn or(self, other: Shown) -> Shown {
        let profile = if self.own.profile() == Profile::COURSE { other.own.profile() } else { self.own.profile() };
        let shown = self.own.shown.or(other.own.shown, profile);
        Shown { own: Gives::of(shown, self.own.measured.or(other.own.measured), profile) }
    }
}

/// Checks a run, and keeps the first violation of every rule.
#[derive(Debug)]
pub struct Watch {
    own: own::Watch,
    undecided: Vec<Fact>,
}

impl Watch {
    /// Creates a watch for the chosen rules. It must receive all events of a run.
    pub fn new(chosen: RuleSet) -> Watch {
        Watch { own: own::Watch::new(chosen), undecided: vec![] }
    }

    /// Returns what the implementation has shown to the rules.
    pub fn shown(&self) -> Shown {
        Shown { own: Gives::of(self.own.shown(), self.own.measured(), Profile::COURSE) }
    }

    /// Returns the first violation of every broken rule, the most serious first.
    pub fn violations(&self) -> Vec<Violation> {
        View::of(&self.own.violations())
    }

    /// Number of broken rules.
    pub fn found(&self) -> usize {
        self.own.found()
    }

    /// Whether any broken rule is at least this serious.
    pub fn has_found(&self, least: Severity) -> bool {
        self.own.has_found(least)
    }

    /// Informs the rules that the run has ended at `at`.
    pub fn finish(&mut self, at: Instant) {
        self.own.finish(at);
        self.undecided = self.own.undecided().iter().map(Fact::of).collect();
    }

    /// Returns the duration of each election.
    pub fn reelections(&self) -> &[Duration] {
        self.own.reelections()
    }

    /// Returns what the rules could not decide by the end of the run. Such a run has no violation, but it does not
    /// pass either.
    pub fn undecided(&self) -> &[Fact] {
        &self.undecided
    }
}

impl Sink for Watch {
    fn event(&mut self, at: Instant, event: &Event<'_>) {
        self.own.event(at, event);
    }
}
