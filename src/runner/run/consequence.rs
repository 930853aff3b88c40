//! Decides which findings of a run can follow from another one.
//!
//! Coming later is not enough: a leader that beats too often breaks its rule in the first second of every run, and causes
//! none of the later findings. So the subjects of both findings must fit, too.

use super::outcome::Finding;
use crate::cluster::{Check, Demand};
use crate::lab::TestInfo;
use crate::oracle::Subject::{self, Applying, Persistence, Progress, Service, Sizes, Traffic};
use crate::oracle::goroutines::CHANGED_COMMAND;
use crate::oracle::{Properties, Rank, properties};

/// The name of the finding for servers that wait for each other.
pub(crate) const DEADLOCK: &str = "deadlock";

/// Returns the subject of a failed check or a limit. Returns none for a wrong result and for a panic.
fn subject_of_check(check: &str) -> Option<Subject> {
    if check == "limit messages" {
        return Some(Traffic);
    }
    match Check::named(check)?.demand() {
        Demand::Traffic => Some(Traffic),
        Demand::Size => Some(Sizes),
        Demand::Progress => Some(Progress),
        Demand::Result => None,
    }
}

impl Finding {
    /// Returns whether the finding has this subject, whether it is about a rule or a check.
    pub(crate) fn is_about(&self, subject: Subject) -> bool {
        match properties(&self.rule) {
            Some(rule) => rule.is_about(subject),
            None => subject_of_check(&self.rule) == Some(subject),
        }
    }

    /// Returns whether the finding only says that a server sends too much.
    pub(crate) fn is_only_traffic(&self) -> bool {
        self.is_about(Traffic) && !self.is_about(Progress)
    }
}

/// Returns the finding from which the one at `place` most probably follows: the last one before it that can cause it.
pub(in crate::runner) fn parent(findings: &[&Finding], place: usize, test: &TestInfo) -> Option<usize> {
    let effect = findings[place];
    // A deadlock is only recognised when the run ends.
    if effect.is_about(Progress)
        && let Some(deadlock) = findings.iter().position(|finding| finding.rule == DEADLOCK)
    {
        return Some(deadlock);
    }
    // At the same instant, a step that is wrong by itself comes first, and a check comes last.
    let order = |place: usize| {
        let rule = properties(&findings[place].rule);
        (findings[place].at, rule.is_none(), rule.is_some_and(|rule| !rule.is_at_once), place)
    };
    let earlier = (0..findings.len()).filter(|other| order(*other) < order(place));
    earlier.filter(|other| can_cause(findings[*other], effect, test)).max_by_key(|other| order(*other))
}

fn can_cause(cause: &Finding, effect: &Finding, test: &TestInfo) -> bool {
    let Some(rule) = properties(&cause.rule) else { return false };
    let rank = cause.rank_in(test);
    if rank == Rank::Warning || effect.rule == DEADLOCK {
        return false;
    }
    if cause.rule == CHANGED_COMMAND {
        return effect.is_about(Service) || effect.is_about(Applying) || effect.is_wrong_result();
    }
    if rule.is_of_go() {
        return false;
    }
    if rule.subjects.iter().any(|subject| effect.is_about(*subject)) || is_one_step(cause, effect) {
        return true;
    }
    if rule.is_about(Service) && effect.is_wrong_result() {
        return true;
    }
    rank == Rank::Safety && can_corrupt(rule, effect)
}

/// Returns whether one step of one server has broken both rules.
fn is_one_step(one: &Finding, other: &Finding) -> bool {
    let is_step = |finding: &Finding| properties(&finding.rule).is_some_and(|rule| rule.is_at_once && !rule.is_of_go());
    let is_same_server = one.servers.first().is_some_and(|server| other.servers.first() == Some(server));
    is_step(one) && is_step(other) && one.at == other.at && is_same_server && !one.is_only_traffic()
}

/// Returns whether a broken rule about safety can lead to a finding with other subjects.
fn can_corrupt(cause: Properties, effect: &Finding) -> bool {
    // A server that has not saved its state goes on correctly. Other rules show it if a restart loses anything.
    let is_latent = cause.subjects == [Persistence];
    if effect.is_only_traffic() || effect.is_about(Sizes) {
        return false;
    }
    match properties(&effect.rule) {
        None => !is_latent,
        Some(rule) if rule.is_of_go() || cause.is_about(Service) => false,
        Some(rule) if rule.is_about(Service) => cause.is_about(Applying),
        Some(rule) if rule.is_about(Progress) => !is_latent,
        // A wrong step is a mistake of its own, unless the servers have contradicted each other before.
        Some(rule) if rule.is_at_once => !cause.is_at_once,
        Some(_) => true,
    }
}

impl Finding {
    /// Returns whether the finding says that a client has got a wrong answer, if its test has clients.
    pub(in crate::runner) fn is_result_of_service(&self) -> bool {
        (self.is_about(Service) && !self.is_about(Sizes) && !self.is_about(Progress)) || self.is_wrong_result()
    }

    fn is_wrong_result(&self) -> bool {
        Check::named(&self.rule).is_some_and(|check| check.demand() == Demand::Result)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::Instant;
    use crate::lab::{Edition, Lab};

    /// Returns the rule from which the last one follows, if they are broken in this order.
    fn parent_of_last(rules: &[&'static str]) -> Option<&'static str> {
        let at = |second: usize| Some(Instant::from_micros(second as u64 * 1_000_000));
        let findings: Vec<Finding> = rules
            .iter()
            .enumerate()
            .map(|(second, rule)| Finding { at: at(second), ..Finding::new(rule, vec![]) })
            .collect();
        let lab = Lab::course(Edition::To2023);
        let test = lab.tests().find(|test| test.info.name == "figure8").expect("the course has this test");
        parent(&findings.iter().collect::<Vec<_>>(), rules.len() - 1, &test.info).map(|place| rules[place])
    }

    #[test]
    fn fast_heartbeats_only_explain_traffic() {
        assert_eq!(parent_of_last(&["heartbeat rate", "idle traffic"]), Some("heartbeat rate"));
        assert_eq!(parent_of_last(&["heartbeat rate", "RPC count"]), Some("heartbeat rate"));
        for later in ["one", "panic", "catch-up", "election safety", "data race"] {
            assert_eq!(parent_of_last(&["heartbeat rate", later]), None, "{later}");
        }
    }

    #[test]
    fn unsaved_state_does_not_explain_other_wrong_steps() {
        assert_eq!(parent_of_last(&["durable before visible", "vote uniqueness"]), Some("durable before visible"));
        for later in ["commit certificate", "one", "panic", "stale read", "heartbeat rate"] {
            assert_eq!(parent_of_last(&["durable before visible", later]), None, "{later}");
        }
    }

    #[test]
    fn rule_of_a_service_explains_a_wrong_result() {
        assert_eq!(parent_of_last(&["shard balance", "balance"]), Some("shard balance"));
        assert_eq!(parent_of_last(&["shard balance", "time limit"]), None);
    }

    #[test]
    fn nearest_possible_cause_is_chosen() {
        let rules = ["durable before visible", "commit certificate", "heartbeat rate", "leader completeness"];
        assert_eq!(parent_of_last(&rules), Some("commit certificate"));
        assert_eq!(parent_of_last(&["log matching", "commit rule"]), Some("log matching"));
        assert_eq!(parent_of_last(&["reply term", "election safety"]), None, "a warning causes nothing");
    }
}
