//! Plays a graded run so that it has both verdicts: that of the test's own checks, and that of all rules.
//!
//! A broken rule ends a run. Rules do not change a run, so playing it again with fewer of them shows how it goes on.
#![cfg(unix)]

use crate::oracle::RuleSet;
use crate::runner::{Attempt, Outcome, Played, Player, Recording, Rules};

/// Plays a run that fails as it does with `--rules costing`. What the other rules find is among its further findings.
pub(super) fn play(attempt: &Attempt<'_>, costing: RuleSet, recording: Recording, twice: bool) -> Played {
    let with = |watching| {
        let player = Player { rules: Rules { watching, ..Rules::ALL }, ..attempt.player };
        Attempt { player, pulse: attempt.pulse.clone(), ..*attempt }
    };
    let is_strict = costing == RuleSet::ALL;
    let mut played = attempt.play(if is_strict { recording } else { Recording::Nothing }, twice);
    if !is_strict && !played.run.outcome.passed() {
        let watched = std::mem::replace(&mut played, with(costing).play(recording, twice)).run;
        let run = &mut played.run;
        let broken = watched.outcome.finding().filter(|_| matches!(watched.outcome, Outcome::Violated(_))).cloned();
        let is_known = |rule: &str| run.outcome.finding().into_iter().chain(&run.also).any(|known| known.rule == rule);
        let more: Vec<_> = broken.into_iter().chain(watched.also).filter(|finding| !is_known(&finding.rule)).collect();
        run.also.extend(more);
        run.shown = run.shown.or(watched.shown);
    }
    if played.run.checks_met.is_none() && matches!(played.run.outcome, Outcome::Violated(_) | Outcome::Stuck(_)) {
        played.run.checks_met = with(RuleSet::NONE).play(Recording::Nothing, false).run.checks_met;
    }
    played
}
