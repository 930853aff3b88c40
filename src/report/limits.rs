//! Says what the rules have checked: the worst values of the handout's two limits, and which rules were disabled.

use super::blindness::blind_rules;
use super::plain::line;
use super::replay::ReplayCommand;
use super::units::count;
use crate::runner::{CampaignResults, NOT_WRITTEN, TestResults, WorstRun};
use crate::tester::cluster::library::ELECTION_TIMEOUT;
use crate::tester::rules::{ELECTION_BOUND, HEARTBEAT_BOUND, HEARTBEAT_RATE, REELECTION, RuleSet, rules};

/// The worst value of one of the handout's limits.
pub(super) struct WorstValue {
    pub(super) line: String,
    /// The runs with that value, each with its label.
    worst_runs: Vec<(String, WorstRun)>,
}

impl WorstValue {
    /// Returns the commands that show its worst runs.
    pub(super) fn commands(&self, summary: &CampaignResults, replay: &ReplayCommand) -> Vec<String> {
        let command = |(label, worst): &(String, WorstRun)| {
            format!("  {label}: {}", replay.of_worst(&summary.tests[worst.test].test.path(), worst))
        };
        self.worst_runs.iter().map(command).collect()
    }
}

/// Returns each limit that was measured.
pub(super) fn limits(summary: &CampaignResults, chosen: RuleSet) -> Vec<WorstValue> {
    let command = |label: &str, worst: Option<WorstRun>| worst.map(|worst| (label.to_owned(), worst));
    let state = |is_broken: bool, rule: &str| match (is_broken, chosen.has(rule)) {
        (false, _) => "",
        (true, true) => ": broken",
        (true, false) => ": broken, but its rule is off",
    };
    let mut lines = Vec::new();
    if let Some(timeout) = summary.profile.election_timeout.map(|time| time.as_millis()) {
        let shown = ELECTION_TIMEOUT.as_millis();
        let line = format!("all times are scaled: the library's election timeout of {timeout} ms counts as {shown} ms");
        lines.push(WorstValue { line, worst_runs: vec![] });
    } else if let Some(most) = summary.measured.heartbeats_per_second {
        let state = state(most > HEARTBEAT_BOUND, HEARTBEAT_RATE);
        let line = format!("heartbeats per second: at worst {most}, limit {HEARTBEAT_BOUND}{state}");
        let worst_runs = Vec::from_iter(command(&format!("{most} in a second"), summary.worst.heartbeats));
        lines.push(WorstValue { line, worst_runs });
    }
    let bound = ELECTION_BOUND.as_millis() as u64;
    let longest = summary.worst.election.map(|worst| worst.value / 1000);
    let limited = summary.measured.limited_election_us.map(|micros| micros / 1000);
    if lines.is_empty() && limited.is_some() {
        let line = format!(
            "heartbeats per second: unknown, because raftlab recognised no heartbeat in these runs; limit {HEARTBEAT_BOUND}"
        );
        lines.push(WorstValue { line, worst_runs: vec![] });
    }
    let mut parts = Vec::new();
    let mut commands = Vec::new();
    if let Some(limited) = limited {
        parts.push(format!("at worst {limited} ms, limit {bound} ms{}", state(limited >= bound, REELECTION)));
        commands.extend(command(&format!("{limited} ms"), summary.worst.limited_election));
    }
    // Campaigns of earlier releases lack both values, so nothing is known about their longest election.
    let is_measured = limited.is_some() || !lines.is_empty();
    if let Some(longest) = longest.filter(|longest| is_measured && *longest > limited.unwrap_or(0).max(bound)) {
        parts.push(format!("up to {longest} ms with an unreliable network or stalls, where the limit does not apply"));
        commands.extend(command(&format!("{longest} ms"), summary.worst.election));
    }
    if !parts.is_empty() {
        lines.push(WorstValue { line: format!("re-election: {}", parts.join("; ")), worst_runs: commands });
    }
    lines
}

/// Names the limits that no run has measured, so that their missing lines do not look like a pass.
pub(super) fn unmeasured_limits(summary: &CampaignResults) -> Option<String> {
    let has_heartbeats = summary.measured.heartbeats_per_second.is_some() || summary.profile.election_timeout.is_some();
    let text = match (has_heartbeats, summary.measured.limited_election_us) {
        (_, Some(_)) => return None,
        (true, None) => "no run had a re-election to which the limit of five seconds applies",
        (false, None) => "no run has measured the heartbeat limit or the re-election limit",
    };
    Some(text.to_owned())
}

/// Returns one line for the errors that only the slow machine has shown, and one for the checks that did not apply.
pub(super) fn special_runs(summary: &CampaignResults) -> Vec<String> {
    let mut lines = Vec::new();
    if summary.measured.slow_runs > 0 {
        let runs = count(summary.measured.slow_runs, "run");
        lines.push(format!(
            "scheduling delays: {runs} had an error only when rerun with stalls and slow messages, as on a busy computer"
        ));
    }
    lines.extend(checks_not_applied(summary));
    lines
}

pub(super) fn checks_not_applied(summary: &CampaignResults) -> Option<String> {
    let mut skipped = Vec::new();
    for test in &summary.tests {
        skipped.extend(test.not_applicable.iter().map(|check| format!("`{check}` in {}", test.test.path())));
    }
    (!skipped.is_empty()).then(|| format!("checks that do not apply to this implementation: {}", skipped.join(", ")))
}

/// Returns one line for each reason why rules were not checked.
pub(super) fn disabled_rules(summary: &CampaignResults, chosen: RuleSet) -> Vec<String> {
    if chosen.is_empty()
        || summary.run_count() > 0 && !summary.shown.is_watched() && summary.failed() < summary.run_count()
    {
        return vec!["no rule was checked (--rules none)".to_owned()];
    }
    let mut lines = Vec::new();
    let off: Vec<&str> = rules().map(|rule| rule.name).filter(|name| !chosen.has(name)).collect();
    if off.len() > rules().count() / 2 {
        let on: Vec<&str> = rules().map(|rule| rule.name).filter(|name| chosen.has(name)).collect();
        lines.push(format!("--rules has turned off all rules except: {}", on.join(", ")));
    } else if !off.is_empty() {
        lines.push(format!("--rules has turned off {}: {}", count(off.len() as u64, "rule"), off.join(", ")));
    }
    // Code that is not written yet, or a run that had to be aborted, has had no chance to show anything.
    let unwritten = summary.symptoms.groups().into_iter().filter(|group| group.cause.rule == NOT_WRITTEN);
    if !summary.shown.is_watched() || unwritten.map(|group| group.count).sum::<u64>() == summary.run_count() {
        return lines;
    }
    lines.extend(unexercised_part(summary));
    lines.extend(blind_rules(summary, chosen));
    lines
}

pub(super) fn unexercised_part(summary: &CampaignResults) -> Option<String> {
    let test = summary.tests.iter().find(|test| test.played > 0 && lacks_snapshots_in(summary, &test.test.part))?;
    let part = line(&test.test.part);
    summary.shown.is_watched().then(|| {
        format!("{part} was not exercised: no server has taken a snapshot, so its passes say nothing about them")
    })
}

/// Returns whether this part is about snapshots, and no run has had one. A library can pass it nevertheless, because its log has
/// no limit.
pub(super) fn lacks_snapshots_in(summary: &CampaignResults, part: &str) -> bool {
    let is_of_snapshots = |test: &TestResults| test.test.part == part && test.test.is_about_snapshots();
    !summary.profile.has_course_interface && summary.shown.lacks_snapshots && summary.tests.iter().any(is_of_snapshots)
}
