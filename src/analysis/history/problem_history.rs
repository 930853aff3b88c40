//! All problems of a solution.

use serde::{Deserialize, Serialize};

use super::checks::EnabledChecks;
use super::code::CodeVersion;
use super::edits::TokenHashes;
use super::entry::{HistoryEntry, ProblemName, ProblemState};
use super::occurrence::{CAMPAIGNS, ExampleRun, Occurrence, TriedIterations};
use crate::analysis::diagnosis::{DiagnosedResults, Problem, ProblemId, SearchEnd};
use crate::lang::source::{FunctionHashes, UsedFiles};
use crate::runner::CampaignResults;
use crate::sim::base::OrderBy as _;

/// Maximum number of fixed problems that are remembered. Open ones have no limit.
const FIXED: usize = 100;

#[derive(Clone, Default, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(crate) struct ProblemHistory {
    /// The open errors come first, and among them those of the last campaign in its order.
    pub(crate) problems: Vec<HistoryEntry>,
    tests: Vec<TestHistory>,
    /// Each content that the files have had which the servers use. Its place in this list is a part of a program's digest.
    pub(crate) data_files: Vec<UsedFiles>,
    /// The functions as the last command has seen them.
    #[serde(default)]
    pub(super) bodies: FunctionHashes,
    #[serde(default)]
    pub(super) tokens: TokenHashes,
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
struct TestHistory {
    test: String,
    /// The rules that have judged no run of its last campaign.
    idle_rules: Vec<String>,
    /// The program of that campaign, and all runs of that program.
    program: String,
    tried: Vec<TriedIterations>,
}

impl ProblemHistory {
    /// Returns whether a record from a file keeps the invariants.
    pub(crate) fn is_valid(&self) -> bool {
        self.problems.iter().all(|entry| !entry.sightings.is_empty())
    }

    /// Returns whether the last campaign of any test has had this code.
    pub(crate) fn has_tested(&self, code: &CodeVersion) -> bool {
        self.tests.iter().any(|history| code.programs.values().any(|program| *program == history.program))
    }

    /// Returns the IDs of the open problems that a campaign has probably shown again, although it was stopped before it could
    /// diagnose them. Lists leave these entries out, because they already have the campaign's `problems`.
    pub(crate) fn entries_behind_undiagnosed(&self, problems: &[Problem<'_>], summary: &CampaignResults) -> Vec<u64> {
        let mut ids = Vec::new();
        for problem in problems.iter().filter(|problem| is_undiagnosed(problem, summary)) {
            let is_free =
                |entry: &&HistoryEntry| !ids.contains(&entry.id) && !problems.iter().any(|one| entry.is_shown_by(one));
            let open = self.problems.iter().filter(|entry| entry.is_open() && !entry.has_passed_again());
            let found = open.filter(is_free).find(|entry| entry.resembles(problem));
            ids.extend(found.map(|entry| entry.id));
        }
        ids
    }

    /// Returns whether the last campaign of a test could have found a problem with this rule or check.
    pub(super) fn has_checked(&self, test: &str, rule: &str) -> bool {
        self.tests.iter().any(|history| history.test == test && history.idle_rules.iter().all(|idle| idle != rule))
    }

    /// Follows the edits since the last command, and opens the problems again whose program, functions or test have returned.
    pub(crate) fn reopen(&mut self, code: &CodeVersion) {
        self.follow_edits(code);
        for entry in &mut self.problems {
            entry.follow_tests(code);
            let has_program_again = entry.is_fixed() && entry.is_in(code);
            let is_fix_undone = entry.state == ProblemState::FixedInPlace && !entry.is_edited(code);
            if has_program_again || is_fix_undone {
                entry.state = ProblemState::Open;
            }
            if entry.is_in(code) {
                entry.begin_evidence(code);
            } else if is_fix_undone {
                entry.sightings.iter_mut().for_each(Occurrence::forget_passes);
            }
        }
        self.tidy();
    }

    /// Adds the problems of a campaign, and returns the ID of each one that is remembered. This closes nothing.
    pub(crate) fn add_campaign(
        &mut self,
        summary: &DiagnosedResults,
        problems: &[Problem<'_>],
        code: &CodeVersion,
        checks: EnabledChecks,
    ) -> Vec<Option<u64>> {
        self.follow_edits(code);
        self.follow_findings(problems);
        let mut ids = Vec::new();
        for problem in problems {
            ids.push(self.add_problem(problem, summary, code, &ids));
        }
        self.add_runs(summary, code, checks);
        self.problems.order_by_key(|entry| ids.iter().position(|id| *id == Some(entry.id)).unwrap_or(usize::MAX));
        self.tidy();
        ids
    }

    /// Other problems of the campaign have `taken` some entries.
    fn add_problem(
        &mut self,
        problem: &Problem<'_>,
        summary: &CampaignResults,
        code: &CodeVersion,
        taken: &[Option<u64>],
    ) -> Option<u64> {
        let examples: Vec<ExampleRun> =
            self.problems.iter().flat_map(|entry| &entry.sightings).map(|sighting| sighting.example).collect();
        let mut seen = HistoryEntry::of(problem, summary, code, &examples)?;
        let is_free = |entry: &HistoryEntry| !taken.contains(&Some(entry.id));
        let is_same = |entry: &HistoryEntry| is_free(entry) && entry.is_shown_by(problem);
        let places = (0..self.problems.len()).filter(|place| is_same(&self.problems[*place]));
        let best = places.min_by_key(|place| (self.problems[*place].name.is_vague(), !self.problems[*place].is_open()));
        let Some(best) = best else {
            // A campaign without diagnoses adds nothing to what is known of the same code.
            let is_explained = |entry: &HistoryEntry| {
                entry.is_in(code) && ProblemId::of(&entry.name.finding).recurs_in(seen.name.id())
            };
            if seen.name.is_vague() && self.problems.iter().any(is_explained) {
                return None;
            }
            if is_undiagnosed(problem, summary)
                && let Some(known) = self.problems.iter_mut().find(|entry| entry.is_open() && entry.resembles(problem))
            {
                known.add_undiagnosed(seen, code);
                return None;
            }
            let has_same_words = |other: &ProblemName| {
                other.finding.rule == seen.name.finding.rule
                    && other.id().function_of_step() == seen.name.id().function_of_step()
            };
            seen.name.has_duty = self.problems.iter().any(|entry| has_same_words(&entry.name));
            let id = seen.id;
            self.problems.push(seen);
            return Some(id);
        };

        // A campaign with gaps has chosen its runs because they had failed.
        let fair = summary.tests.iter().filter(|test| test.played == test.highest_iteration);
        let fair: Vec<String> = fair.map(|test| test.test.path()).collect();
        let earlier = self.problems.remove(best);
        seen.inherit(&earlier, &fair);
        for vague in self.problems.extract_if(.., |entry| entry.name.is_vague() && is_same(entry)) {
            seen.inherit(&vague, &fair);
        }
        let name = refined(earlier.name, problem);
        self.problems.push(HistoryEntry { id: earlier.id, name, fully_checked: earlier.fully_checked, ..seen });
        Some(earlier.id)
    }

    /// Notes the iterations of a campaign. They cannot confirm the fix of a problem that its code has, even if a later
    /// campaign only finds that problem.
    fn add_runs(&mut self, summary: &CampaignResults, code: &CodeVersion, checks: EnabledChecks) {
        for sums in summary.tests.iter().filter(|sums| sums.played > 0) {
            let test = sums.test.path();
            let program = code.program_of(&test).to_owned();
            let mut tried = vec![TriedIterations { seed: summary.seed, last: sums.highest_iteration }];
            for earlier in self.tests.extract_if(.., |history| history.test == test) {
                if earlier.program == program {
                    tried.extend(earlier.tried);
                }
            }
            tried.dedup();
            tried.truncate(CAMPAIGNS);
            for entry in self.problems.iter_mut().filter(|entry| entry.is_in(code)) {
                if let Some(sighting) = entry.sightings.iter_mut().find(|sighting| sighting.test == test) {
                    tried.iter().rev().for_each(|tried| sighting.add_tried(tried));
                }
            }
            self.tests.push(TestHistory { test, idle_rules: checks.idle_rules(summary, sums), program, tried });
        }
    }

    /// Adds what other commands have `stored` since this one has read the problem history as `base`.
    pub(crate) fn merge(&mut self, base: &ProblemHistory, stored: &ProblemHistory) {
        for theirs in stored.problems.iter().filter(|theirs| !base.problems.contains(theirs)) {
            // Their edits lead to their code.
            let theirs = &HistoryEntry {
                edits: theirs.edits.clone().filter(|_| stored.tokens == self.tokens),
                ..theirs.clone()
            };
            let is_same = |own: &HistoryEntry| own.name.is_same_bug(&theirs.name);
            let place = self.problems.iter().position(|own| own.id == theirs.id);
            let Some(place) = place.or_else(|| self.problems.iter().position(is_same)) else {
                self.problems.push(theirs.clone());
                continue;
            };
            let own = &mut self.problems[place];
            if base.problems.contains(own) {
                *own = theirs.clone();
                continue;
            }
            // A fix only holds if the command that has confirmed it knew all programs and runs that can have the problem.
            let is_ambiguous = own.sightings[0].share_ambiguity(theirs.reported());
            if is_ambiguous || theirs.is_open() && !theirs.programs.is_subset(&own.programs) {
                own.state = ProblemState::Open;
                own.edits = None;
                own.sightings.iter_mut().for_each(|sighting| sighting.passed_before.clear());
            } else if !theirs.is_open() && own.programs.is_subset(&theirs.programs) && base.is_open(own.id) {
                own.state = theirs.state;
            }
            own.inherit(theirs, &[]);
        }
        for theirs in &stored.tests {
            if self.tests.iter().all(|own| own.test != theirs.test) {
                self.tests.push(theirs.clone());
            }
        }
        self.data_files.extend(stored.data_files.iter().skip(self.data_files.len()).cloned());
        self.tidy();
    }

    fn is_open(&self, id: u64) -> bool {
        self.problems.iter().any(|entry| entry.id == id && entry.is_open())
    }

    fn tidy(&mut self) {
        self.problems.order_by_key(|entry| (!entry.is_open(), !entry.is_error));
        let open = self.problems.iter().filter(|entry| entry.is_open()).count();
        self.problems.truncate(open + FIXED);
    }
}

/// Returns whether a campaign was stopped before it had found the cause of a problem. A race needs no diagnosis for its identity.
fn is_undiagnosed(problem: &Problem<'_>, summary: &CampaignResults) -> bool {
    let was_stopped = summary.is_incomplete() || problem.diagnosis().search == SearchEnd::GivenUp;
    was_stopped && !problem.is_searched && !problem.lead().finding.is_race()
}

/// A problem keeps its name. That only gains a function once the wrong step is known.
fn refined(name: ProblemName, problem: &Problem<'_>) -> ProblemName {
    if !name.is_vague() {
        return name;
    }
    let mut symptoms = problem.symptoms.iter();
    match symptoms.find(|(symptom, diagnosis)| name.id().recurs_in(ProblemId::with(&symptom.finding, diagnosis))) {
        Some((_, diagnosis)) if !diagnosis.locations.is_empty() => {
            ProblemName { diagnosis: (*diagnosis).clone(), ..name }
        }
        _ => name,
    }
}
