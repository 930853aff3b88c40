//! The rules about goroutines. Events do not show what they need, so `lang/go/monitor` checks them inside of each server.
//!
//! None of them ends a run, and every other failure comes first.

use crate::sim::base::Instant;
use crate::sim::trace::TraceEvent;
use crate::tester::rules::{Checker, EventMask, ObservedState, Rule, RuleNeeds, Severity, Violation};

pub(crate) const DATA_RACE: &str = "data race";
pub(crate) const CHANGED_COMMAND: &str = "changed command";
/// Like a deadlock, this is no rule of its own. It only explains a run that has failed anyway.
pub(crate) const KEPT_LOCK: &str = "kept lock";
pub(crate) const LOCK_ORDER: &str = "lock order";
pub(crate) const BUSY_WAITING: &str = "busy waiting";
pub(crate) const BLOCKED_KILL: &str = "blocked kill";
pub(crate) const LOOP_AFTER_KILL: &str = "loop after kill";
pub(crate) const GOROUTINE_LEAK: &str = "goroutine leak";
pub(crate) const REQUEST_STORM: &str = "request storm";

pub(in crate::tester::rules) const fn rule(
    name: &'static str,
    says: &'static str,
    source: &'static str,
    severity: Severity,
) -> Rule {
    Rule { name, says, source, needs: RuleNeeds::Nothing, severity, of_course: false }
}

/// The rules that only solutions in Go can break.
pub(crate) const OF_GOROUTINES: &[Rule] = &[
    rule(
        DATA_RACE,
        "Goroutines synchronise before they use memory that another one writes.",
        "Go's memory model",
        Severity::Requirement,
    ),
    rule(
        CHANGED_COMMAND,
        "A command does not change after it has entered the log.",
        "Raft paper, §5.3",
        Severity::Requirement,
    ),
    rule(LOCK_ORDER, "Goroutines take two locks in the same order.", "the lab's locking advice", Severity::Advice),
    rule(BUSY_WAITING, "A loop that waits for something sleeps or blocks.", "lab 2B", Severity::Advice),
    rule(LOOP_AFTER_KILL, "Loops end after `Kill`.", "lab 2A", Severity::Advice),
    rule(
        GOROUTINE_LEAK,
        "The number of goroutines does not grow without limit.",
        "the lab's structure advice",
        Severity::Advice,
    ),
    rule(BLOCKED_KILL, "`Kill` returns.", "the course's tester", Severity::Advice),
    rule(
        REQUEST_STORM,
        "A server does not send thousands of requests that no command explains.",
        "lab 2B",
        Severity::Advice,
    ),
];

/// Gives these rules their place in the table, so that users can list and choose them.
#[derive(Debug, Default)]
pub(in crate::tester::rules) struct Goroutines;

impl Checker for Goroutines {
    const RULES: &'static [Rule] = OF_GOROUTINES;

    const EVENTS: EventMask = EventMask::NOTHING;

    fn observe(&mut self, _: &ObservedState, _: Instant, _: &TraceEvent<'_>) -> Result<(), Violation> {
        Ok(())
    }
}
