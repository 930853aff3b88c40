//! The violations found so far, and which oracles are still checking.

use super::internal::{Oracle, RuleSet, Severity, Stage, Violation, World, properties};
use super::rule::Rule;
use super::rules::traffic::heartbeats;
use crate::base::Instant;
use crate::fact::internal::Fact;
use crate::trace::internal::{Event, RpcKind, Variables};

/// The first violation of every broken rule, and the severity of the rule.
#[derive(Debug)]
pub(super) struct Findings {
    reported: Vec<(Severity, Violation)>,
    stage: Stage,
    /// Rules that the user has turned off. They are still checked, so that no other rule reports the same mistake.
    turned_off: RuleSet,
    silenced: Vec<Violation>,
}

impl Findings {
    pub(super) fn new(stage: Stage, turned_off: RuleSet) -> Findings {
        Findings { reported: vec![], stage, turned_off, silenced: vec![] }
    }

    fn add(&mut self, rule: &Rule, violation: Violation) {
        if self.turned_off.has(rule.name) || self.silenced.iter().any(|known| restates(&violation, known)) {
            self.silenced.push(violation);
        } else {
            self.reported.push((rule.severity_in(self.stage), violation));
        }
    }

    /// Returns all violations, the most serious first. Equally serious ones are in the order of time.
    pub(super) fn sorted(&self) -> Vec<Violation> {
        let mut all = self.reported.clone();
        all.sort_by_key(|(severity, violation)| (*severity, violation.at));
        all.into_iter().map(|(_, violation)| violation).collect()
    }

    /// Number of broken rules.
    pub(super) fn count(&self) -> usize {
        self.reported.len()
    }

    /// Whether any broken rule is at least this serious.
    pub(super) fn has(&self, least: Severity) -> bool {
        self.reported.iter().any(|(severity, _)| *severity <= least)
    }
}

/// Returns whether a violation only describes an earlier one in other words. What follows from it, such as two leaders
/// after a second vote, is no restatement.
fn restates(later: &Violation, earlier: &Violation) -> bool {
    if let [Fact::TooManyIdleRequests { call, .. }, ..] = &later.evidence[..] {
        return earlier.rule == heartbeats::RULE && call.request == RpcKind::AppendEntries;
    }
    let (Some(own), Some(other)) = (properties(later.rule), properties(earlier.rule)) else { return false };
    let is_same_step = later.at == earlier.at && later.servers.first() == earlier.servers.first();
    let shares_subject = own.subjects.iter().any(|subject| other.is_about(*subject));
    own.is_at_once && is_same_step && shares_subject
}

/// An oracle that stops after its first finding. It never starts if its rule was not chosen.
#[derive(Debug)]
pub(super) struct Watched<O> {
    pub(super) oracle: O,
    is_on: bool,
    /// The variables that its rule needs.
    reads: Variables,
}

impl<O: Oracle + Default> Watched<O> {
    /// Creates the oracle. It only checks events if one of its rules was chosen.
    pub(super) fn new(is_chosen: impl Fn(&Rule) -> bool) -> Watched<O> {
        Watched { oracle: O::default(), is_on: O::RULES.iter().any(is_chosen), reads: O::RULES[0].properties().reads }
    }
}

impl<O: Oracle> Watched<O> {
    /// Whether the rule needs the internal state of servers.
    const LOOKS_INSIDE: bool = O::RULES[0].needs.is_inspection();

    /// Returns whether the oracle checks anything. If only some servers show their state, no rule looks inside them.
    #[inline]
    fn is_watching(&self, world: &World) -> bool {
        self.is_on
            && !(Self::LOOKS_INSIDE && (world.is_half_lit() || world.lacks(self.reads)))
            && !(O::FOLLOWS_SNAPSHOTS && world.has_hidden_snapshot)
    }

    #[inline]
    pub(super) fn check_clock(&mut self, findings: &mut Findings, world: &World, at: Instant) {
        if O::HAS_CLOCK
            && self.is_watching(world)
            && let Err(violation) = self.oracle.check_clock(world, at)
        {
            self.keep(findings, violation);
        }
    }

    /// Passes an event to the oracle.
    #[inline]
    pub(super) fn observe(&mut self, findings: &mut Findings, world: &World, at: Instant, event: &Event<'_>) {
        if (O::MEASURES || self.is_watching(world))
            && let Err(violation) = self.oracle.observe(world, at, event)
        {
            self.keep(findings, violation);
        }
    }

    pub(super) fn finish(&mut self, findings: &mut Findings, world: &World, at: Instant) {
        if self.is_watching(world)
            && let Err(violation) = self.oracle.finish(world, at)
        {
            self.keep(findings, violation);
        }
    }

    /// Records the first violation. Other oracles continue.
    #[cold]
    fn keep(&mut self, findings: &mut Findings, violation: Violation) {
        if self.is_on {
            self.is_on = false;
            let rule = O::RULES.iter().find(|rule| rule.name == violation.rule);
            let rule = rule.expect("oracles only report violations of their own rules");
            findings.add(rule, violation);
        }
    }
}
