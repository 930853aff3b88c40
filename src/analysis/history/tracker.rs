//! Follows the problems of the problem history through one campaign.

use std::collections::BTreeMap;

use super::checks::EnabledChecks;
use super::code::CodeVersion;
use super::entry::{HistoryEntry, ProblemName, ProblemState};
use super::occurrence::{FailureRate, Occurrence, run_key};
use super::problem_history::ProblemHistory;
use crate::analysis::diagnosis::{DiagnosedResults, Problem, ProblemId};
use crate::runner::{CampaignResults, Finding, RunResult};
use crate::sim::base::Seed;

/// A test's passes are counted at least up to this number, even if fewer confirm a fix.
const COUNTED: u64 = 100;

/// Maximum number of passed runs that are played again to see whether they execute the code of a problem.
const KEPT_PASSES: usize = 20;

/// What has become of a problem.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum ProblemChange {
    Fixed {
        runs: u64,
    },
    /// No run has shown it, but that can be chance.
    Unconfirmed {
        runs: u64,
        needed: u64,
    },
    /// No run has shown it, but the reported one is not among them.
    NotRepeated,
    /// Every run, or the reported one, has ended, or has come to a standstill, before the point at which it has occurred.
    NotReached,
    /// Its check has judged no run.
    Unchecked,
    /// The tests that have shown it have been edited.
    TestChanged,
    /// The same rule or check still fails, but not provably for the same reason.
    Hidden,
    /// No run has shown it, but this program has had it before.
    Unchanged,
    /// Its symptom is gone, but the reported run still takes the wrong step.
    StepRemains {
        line: u32,
    },
    /// Its symptom is gone, but only so many runs have executed its code, which begins at this line.
    NotExecuted {
        line: u32,
        runs: u64,
    },
    /// Its symptom is gone, but the report of another symptom begins at its line.
    LineReported {
        line: u32,
    },
    StillThere,
    /// It had counted as fixed.
    Back,
    New,
}

/// What has become of a run that has shown a problem.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum RerunOutcome {
    /// It lacks the problem. Any other error in it belongs to another open problem.
    Passes,
    /// It breaks the same rule or check. Only its diagnosis can tell whether the cause is the same.
    FailsAlike,
    /// It breaks the same rule or check, but its diagnosis does not lead to the same code.
    HasOtherCause,
    /// It lacks the problem, but has an error that no other open problem explains.
    HasOtherError,
    /// It has ended, or has come to a standstill, before the problem could appear.
    EndsEarly,
}

/// A problem under the name that the student knows.
#[derive(Clone, Debug)]
pub(crate) struct ChangedProblem {
    pub(crate) name: ProblemName,
    /// None if earlier campaigns could not have found it.
    pub(crate) change: Option<ProblemChange>,
    /// Whether the student has edited its functions before this campaign.
    pub(crate) is_edited: bool,
    /// Whether an earlier command has already said that its fix is not confirmed yet.
    pub(crate) is_announced: bool,
    /// The path of the test with its reported run.
    pub(crate) test: String,
}

impl ChangedProblem {
    /// Describes a problem that the problem history did not have.
    pub(crate) fn of(problem: &Problem<'_>, change: Option<ProblemChange>) -> ChangedProblem {
        let test = problem.lead().result.test.path();
        ChangedProblem { name: ProblemName::of(problem), change, is_edited: false, is_announced: false, test }
    }
}

/// What a campaign has changed in the problem history.
#[derive(Default)]
pub(crate) struct HistoryChanges {
    /// One for each problem of the campaign, in its order.
    pub(crate) current: Vec<ChangedProblem>,
    /// The other problems that were open, as far as their tests have run.
    pub(crate) earlier: Vec<ChangedProblem>,
}

/// What the runs of this campaign say about one entry.
#[derive(Clone, Default)]
struct ProblemEvidence {
    played: u64,
    /// Those that have got far enough, and those among them that the problem's check has judged.
    reached: u64,
    judged: u64,
    is_seen: bool,
    /// A run with a finding that can be this problem: the reported one, or else the first.
    suspect: Option<RunResult>,
    /// The line at which the wrong step remains without its symptom.
    wrong_line: Option<u32>,
    /// Whether the search for that step had to be left out.
    is_unverified: bool,
    /// Whether the reported run has ended before the instant of the problem.
    is_example_short: bool,
    /// The seeds of some runs that have counted for its fix, by the path of their test.
    passed_runs: BTreeMap<String, Vec<Seed>>,
    /// Why its passes do not confirm a fix.
    objection: Option<ProblemChange>,
    /// What the student has been told of a fix.
    announced: Option<ProblemChange>,
}

pub(crate) struct ProblemTracker {
    /// The problem history when the campaign began.
    before: ProblemHistory,
    /// Its entries keep their places until the campaign is concluded.
    record: ProblemHistory,
    tallies: Vec<ProblemEvidence>,
    code: CodeVersion,
    checks: EnabledChecks,
    /// The campaign's seed.
    seed: Seed,
}

impl ProblemTracker {
    pub(crate) fn new(record: ProblemHistory, code: CodeVersion, checks: EnabledChecks, seed: Seed) -> ProblemTracker {
        let tallies = vec![ProblemEvidence::default(); record.problems.len()];
        ProblemTracker { before: record.clone(), record, tallies, code, checks, seed }
    }

    pub(crate) fn code(&self) -> &CodeVersion {
        &self.code
    }

    pub(crate) fn entry(&self, place: usize) -> &HistoryEntry {
        &self.record.problems[place]
    }

    /// Returns the problems that were open when the campaign began, each with its place.
    pub(crate) fn open(&self) -> impl Iterator<Item = (usize, &HistoryEntry)> {
        self.before.problems.iter().enumerate().filter(|(_, entry)| entry.is_open())
    }

    /// Returns those among them that fail a run, unless a changed program has run without them since.
    pub(crate) fn known_errors(&self, is_strict: bool) -> impl Iterator<Item = &HistoryEntry> {
        let errors = self.open().map(|(_, entry)| entry).filter(move |entry| entry.is_error || is_strict);
        errors.filter(|entry| entry.is_in(&self.code) || !entry.has_stayed_away(&self.code))
    }

    /// Returns whether a problem is an error, and is certainly none of the known ones.
    pub(crate) fn is_new_error(&self, problem: &Problem<'_>, is_strict: bool) -> bool {
        problem.is_error && !self.known_errors(is_strict).any(|entry| can_be(entry, problem))
    }

    pub(crate) fn can_be_open(&self, problem: &Problem<'_>) -> bool {
        self.open().any(|(_, entry)| can_be(entry, problem))
    }

    /// Counts a run as evidence, where it is some.
    pub(crate) fn add(&mut self, result: &RunResult) {
        for (entry, tally) in self.record.problems.iter_mut().zip(&mut self.tallies) {
            if !entry.is_open() {
                continue;
            }
            let test = result.test.path();
            let is_own = |sighting: &Occurrence| sighting.test == test && !sighting.has_changed_test(&self.code);
            let Some(place) = entry.sightings.iter().position(is_own) else { continue };
            tally.played += 1;
            let sighting = &entry.sightings[place];
            let finding = entry.finding_of(sighting);
            let is_example = run_key(result.seed) == run_key(sighting.example.seed);
            if result.run.findings().any(|found| entry.can_be_in(sighting, found)) {
                if tally.suspect.is_none() || place == 0 && is_example {
                    tally.suspect = Some(result.clone());
                }
                entry.sightings[place].evidence_mut(&self.code).is_ambiguous = true;
                continue;
            }
            let has_reached = result.run.has_reached(sighting.latest);
            tally.reached += u64::from(has_reached);
            if !self.checks.have_judged(result, finding, entry.unread.as_deref()) || entry.is_in(&self.code) {
                continue;
            }
            tally.judged += u64::from(has_reached);
            let is_short = !result.run.has_reached(entry.instant_in(sighting));
            tally.is_example_short |= place == 0 && is_example && is_short;
            let passes = sighting.passes(&self.code);
            let counts = has_reached
                && sighting.would_count(&self.code, self.seed, result.iteration, result.seed)
                && (passes < COUNTED || passes < entry.needed(sighting.rate, &self.code));
            let evidence = entry.sightings[place].evidence_mut(&self.code);
            evidence.has_example |= is_example && !is_short;
            if counts {
                evidence.passed.insert(run_key(result.seed));
                if tally.passed_runs.values().map(Vec::len).sum::<usize>() < KEPT_PASSES {
                    tally.passed_runs.entry(test).or_default().push(result.seed);
                }
            }
        }
    }

    /// Compares a run that is repeated for an open problem with its earlier play. Returns none if it passes, but says nothing.
    pub(crate) fn repetition(&self, place: usize, result: &RunResult) -> Option<RerunOutcome> {
        let entry = self.entry(place);
        if result.run.findings().any(|finding| entry.can_be(finding)) {
            return Some(RerunOutcome::FailsAlike);
        }
        let sighting = entry.sightings.iter().find(|sighting| sighting.test == result.test.path())?;
        if entry.is_in(&self.code) {
            return None;
        }
        if !result.run.has_reached(entry.instant_in(sighting)) {
            return Some(RerunOutcome::EndsEarly);
        }
        if !self.checks.have_judged(result, entry.finding_of(sighting), entry.unread.as_deref()) {
            return None;
        }
        let is_known =
            |finding: &Finding| self.open().any(|(other, entry)| other != place && entry.can_explain(finding));
        let mut errors = result.run.findings().filter(|finding| finding.severity_in(&result.test).is_error());
        Some(if errors.all(is_known) { RerunOutcome::Passes } else { RerunOutcome::HasOtherError })
    }

    /// Notes which problems some runs with their diagnoses have shown.
    pub(crate) fn recognise(&mut self, problems: &[Problem<'_>]) {
        self.record.follow_findings(problems);
        for (entry, tally) in self.record.problems.iter_mut().zip(&mut self.tallies) {
            let own = problems.iter().find(|problem| entry.is_shown_by(problem)).map(Problem::lead);
            // Many mistakes can lead to one symptom, so a consequence does not bring a fixed problem back.
            let mut consequences = problems.iter().flat_map(|problem| problem.consequences.iter().copied());
            let consequence = consequences
                .find(|symptom| entry.is_open() && entry.name.id().recurs_in(ProblemId::of(&symptom.finding)));
            let Some(symptom) = own.or(consequence) else { continue };
            entry.note_seen(&self.code, &symptom.result.test.path());
            tally.is_seen = true;
        }
    }

    pub(crate) fn note_wrong_step(&mut self, place: usize, line: u32) {
        let entry = &mut self.record.problems[place];
        entry.note_seen(&self.code, &entry.reported().test.clone());
        self.tallies[place].wrong_line = Some(line);
    }

    pub(crate) fn passed_runs(&self, place: usize) -> &BTreeMap<String, Vec<Seed>> {
        &self.tallies[place].passed_runs
    }

    /// Keeps a problem open, although enough runs have lacked it.
    pub(crate) fn object(&mut self, place: usize, objection: ProblemChange) {
        self.tallies[place].objection = Some(objection);
    }

    pub(crate) fn note_unverified(&mut self, place: usize) {
        self.tallies[place].is_unverified = true;
    }

    /// Returns whether a diagnosed run of this campaign has shown a problem.
    pub(crate) fn is_seen(&self, place: usize) -> bool {
        self.tallies[place].is_seen
    }

    /// Returns a run whose diagnosis can tell whether a hidden problem is still there.
    pub(crate) fn suspect(&self, place: usize) -> Option<&RunResult> {
        self.tallies[place].suspect.as_ref()
    }

    /// Returns what has become of an open problem so far, or none if none of its tests has run.
    pub(crate) fn change(&self, place: usize) -> Option<ProblemChange> {
        let (entry, tally, code) = (self.entry(place), &self.tallies[place], &self.code);
        if tally.is_seen {
            let was_fixed = tally.announced.is_some() || self.before.problems[place].is_fixed();
            return Some(if was_fixed { ProblemChange::Back } else { ProblemChange::StillThere });
        }
        if entry.is_open() && entry.reported().has_changed_test(code) {
            return Some(ProblemChange::TestChanged);
        }
        if tally.announced.is_some() || tally.played == 0 {
            return tally.announced;
        }
        if tally.objection.is_some() {
            return tally.objection;
        }
        if entry.is_in(code) && tally.suspect.is_some() {
            return Some(ProblemChange::StillThere);
        }
        if entry.is_in(code) {
            return Some(tally.wrong_line.map_or(ProblemChange::Unchanged, |line| ProblemChange::StepRemains { line }));
        }
        // A rule only reports its first violation in a run, and only some runs are diagnosed.
        if entry.reported().is_ambiguous(code) || tally.judged == 0 && tally.suspect.is_some() {
            return Some(ProblemChange::Hidden);
        }
        if tally.judged == 0 {
            return Some(if tally.reached == 0 { ProblemChange::NotReached } else { ProblemChange::Unchecked });
        }
        let (runs, needed) = self.best_evidence(entry);
        let is_repeated = entry.reported().evidence_of(code).is_some_and(|evidence| evidence.has_example);
        let can_be_repeated = code.programs.contains_key(&entry.reported().test);
        Some(if runs < needed && can_be_repeated {
            ProblemChange::Unconfirmed { runs, needed }
        } else if is_repeated && !tally.is_unverified {
            ProblemChange::Fixed { runs }
        } else if tally.is_example_short {
            ProblemChange::NotReached
        } else {
            ProblemChange::NotRepeated
        })
    }

    /// Returns the passes and the needed runs of the test that lacks the fewest, or those of all tests together.
    fn best_evidence(&self, entry: &HistoryEntry) -> (u64, u64) {
        let code = &self.code;
        let mut counts = Vec::new();
        let mut all_passes = 0;
        let mut all = FailureRate::default();
        for sighting in entry.confirming(code).iter().filter(|sighting| !sighting.is_ambiguous(code)) {
            let passes = sighting.passes(code);
            counts.push((passes, entry.needed(sighting.rate, code)));
            // With more runs of one test than before, the sum would have another rate.
            if passes >= sighting.rate.played {
                all_passes += sighting.rate.played;
                all.failed += sighting.rate.failed.min(sighting.rate.played);
                all.played += sighting.rate.played;
            }
        }
        if all_passes > 0 {
            counts.push((all_passes, entry.needed(all, code)));
        }
        let best =
            counts.into_iter().min_by_key(|&(runs, needed)| (runs == 0, needed.saturating_sub(runs), u64::MAX - runs));
        best.expect("the reported sighting is not ambiguous")
    }

    /// Ends the runs for an open problem, and closes it if it is fixed. With `has_spent_budget`, later checks only try
    /// to confirm a fix after another edit.
    pub(crate) fn settle(&mut self, place: usize, has_spent_budget: bool) -> ChangedProblem {
        let changed = self.changed(place);
        let entry = &mut self.record.problems[place];
        entry.is_announced |= entry.has_passed_again() || changed.change == Some(ProblemChange::NotReached);
        match changed.change {
            Some(ProblemChange::Fixed { .. }) => {
                entry.state = if changed.is_edited { ProblemState::FixedInPlace } else { ProblemState::FixedElsewhere };
                self.tallies[place].announced = changed.change;
            }
            Some(ProblemChange::NotExecuted { .. } | ProblemChange::LineReported { .. }) => {
                for sighting in &mut entry.sightings {
                    sighting.forget_passes();
                    sighting.evidence.has_example = false;
                }
            }
            Some(ProblemChange::TestChanged) => entry.state = ProblemState::TestChanged,
            Some(ProblemChange::Unconfirmed { .. }) if has_spent_budget => {
                entry.postponed = Some(entry.programs_in(&self.code))
            }
            _ => {}
        }
        changed
    }

    /// Describes a problem as the runs so far have left it.
    pub(crate) fn changed(&self, place: usize) -> ChangedProblem {
        let (entry, before) = (self.entry(place), &self.before.problems[place]);
        ChangedProblem {
            name: entry.name.clone(),
            change: self.change(place),
            is_edited: before.is_edited(&self.code),
            is_announced: before.is_announced || before.has_passed_again(),
            test: entry.reported().test.clone(),
        }
    }

    /// Returns the problem history after the campaign. `code` can know more functions than at its beginning. `is_complete` says that
    /// it has done more than go back to earlier problems. `verify` can object to the fix of the problem at a place.
    pub(crate) fn conclude(
        &mut self,
        summary: &DiagnosedResults,
        problems: &[Problem<'_>],
        code: &CodeVersion,
        is_complete: bool,
        verify: &dyn Fn(&mut ProblemTracker, usize),
    ) -> (ProblemHistory, HistoryChanges) {
        self.recognise(problems);
        let mut settled: Vec<(u64, ChangedProblem)> = Vec::new();
        for place in 0..self.tallies.len() {
            verify(self, place);
            settled.push((self.entry(place).id, self.settle(place, false)));
        }
        let mut record = self.record.clone();
        let ids = record.add_campaign(summary, problems, code, self.checks);
        let mut changes = HistoryChanges::default();
        for (problem, id) in problems.iter().zip(ids) {
            let mut changed = match settled.iter().position(|(own, _)| Some(*own) == id) {
                Some(place) => settled.remove(place).1,
                None => ChangedProblem::of(problem, self.novelty(problem, summary)),
            };
            if let Some(entry) = record.problems.iter_mut().find(|entry| Some(entry.id) == id) {
                changed.name = entry.name.clone();
                if is_complete {
                    entry.fully_checked = code.program_of(&entry.reported().test).to_owned();
                }
            }
            changes.current.push(changed);
        }
        let repeated = record.entries_behind_undiagnosed(problems, summary);
        for (id, changed) in settled {
            let is_listed = changed.change == Some(ProblemChange::Hidden) && repeated.contains(&id);
            if changed.change.is_some() && !is_listed && record.problems.iter().any(|entry| entry.id == id) {
                changes.earlier.push(changed);
            }
        }
        (record, changes)
    }

    /// A problem is only new if an earlier campaign has checked for it, and no other problem could hide it.
    fn novelty(&self, problem: &Problem<'_>, summary: &CampaignResults) -> Option<ProblemChange> {
        let rule = &problem.lead().finding.rule;
        let mut tests = problem.runs().into_keys().map(|test| summary.tests[test].test.path());
        let was_checked = tests.any(|test| self.before.has_checked(&test, rule));
        let can_hide =
            |entry: &HistoryEntry| entry.resembles(problem) || entry.if_moved().any(|moved| moved.resembles(problem));
        let was_hidden = self.open().any(|(_, entry)| can_hide(entry));
        (was_checked && !was_hidden).then_some(ProblemChange::New)
    }
}

fn can_be(entry: &HistoryEntry, problem: &Problem<'_>) -> bool {
    let are_proven = entry.name.diagnosis.is_proven() && problem.diagnosis().is_proven();
    let has_moved = entry.if_moved().any(|moved| moved.is_shown_by(problem));
    entry.is_shown_by(problem) || has_moved || entry.resembles(problem) && !are_proven
}
