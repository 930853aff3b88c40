//! All that is remembered of one problem.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::checks::{DETERMINISM, unread_variables};
use super::code::CodeVersion;
use super::edits::EditHashes;
use super::occurrence::{ExampleRun, FailureRate, Occurrence, RunsSinceEdit, run_key};
use crate::analysis::diagnosis::{Diagnosis, Problem, ProblemId};
use crate::lang::source::MovedCode;
use crate::runner::{CampaignResults, Finding};
use crate::sim::base::{Instant, OrderBy as _, Seed};
use crate::sim::trace::Digest;
use crate::tester::rules::SAMPLED_RULES;

/// Most edits repair nothing outside of their own functions, and each is another chance for a false "fixed". So a problem
/// whose function is as before needs this multiple of the runs.
const WITHOUT_EDIT: u64 = 3;

/// Maximum number of edits over which the evidence for a fix adds up.
const EDITS: usize = 100;

/// What a problem is named after.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(crate) struct ProblemName {
    pub(crate) finding: Finding,
    pub(crate) diagnosis: Diagnosis,
    /// Whether it needs its duty, because an earlier problem has the same rule and function.
    pub(crate) has_duty: bool,
}

impl ProblemName {
    pub(crate) fn new(finding: Finding, diagnosis: Diagnosis) -> ProblemName {
        // Circumstances are not stored, and a name must equal its stored form.
        ProblemName { finding: Finding { circumstances: None, ..finding }, diagnosis, has_duty: false }
    }

    pub(crate) fn of(problem: &Problem<'_>) -> ProblemName {
        ProblemName::new(problem.lead().finding.clone(), problem.diagnosis().clone())
    }

    pub(super) fn id(&self) -> ProblemId<'_> {
        ProblemId::with(&self.finding, &self.diagnosis)
    }

    /// Returns whether two entries of the history are one bug. A campaign can report it twice, at different lines of a function.
    /// Equal names prove nothing: for example, Raft and its service can both have a function `applier`.
    pub(crate) fn is_same_bug(&self, other: &ProblemName) -> bool {
        self.id().recurs_in(other.id()) && other.id().recurs_in(self.id())
    }

    /// Returns whether it says no more than which rule or check has failed.
    pub(super) fn is_vague(&self) -> bool {
        self.diagnosis.step.is_none() && self.diagnosis.unwritten.is_none() && !self.finding.is_race()
    }
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum ProblemState {
    Open,
    /// Its own functions had changed when the fix was confirmed.
    FixedInPlace,
    FixedElsewhere,
    /// All tests that have shown it have been edited since, so nothing can confirm it or its fix.
    TestChanged,
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(crate) struct HistoryEntry {
    /// Comes from the first run that has shown it, so two commands that add the same run agree on it.
    pub(crate) id: u64,
    pub(crate) name: ProblemName,
    /// Whether it is an error without `--strict`.
    pub(crate) is_error: bool,
    pub(super) state: ProblemState,
    /// Invariant: not empty. The example of the first one is the run of the last report.
    pub(crate) sightings: Vec<Occurrence>,
    /// One for each rule of its occurrences.
    pub(super) findings: Vec<Finding>,
    /// The names of all its symptoms and consequences, as the gate knows them.
    pub(crate) symptoms: BTreeSet<String>,
    /// The variables that raftlab could not read in the reported run. Release 0.1.4 did not store them.
    pub(super) unread: Option<Vec<String>>,
    /// The programs that are known to have it.
    pub(super) programs: BTreeSet<String>,
    /// The digests of the functions in its report, when it was last seen.
    pub(super) functions: BTreeMap<String, String>,
    /// The program of the last campaign that has shown it, and has not ended there.
    pub(super) fully_checked: String,
    /// The programs for which a check has spent its budget without confirming a fix.
    pub(super) postponed: Option<Vec<String>>,
    /// Where code of its functions has gone since it was last seen.
    #[serde(default)]
    pub(super) possible_moves: Vec<MovedCode>,
    /// All edits since it was last seen. None if they are unknown, and once it is closed.
    #[serde(default)]
    pub(super) edits: Option<Vec<EditHashes>>,
    /// Whether a command has said that its run passes or ends too early, since it was last seen. Later ones only count it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(super) is_announced: bool,
}

impl HistoryEntry {
    /// `sightings` must not be empty.
    pub(super) fn new(name: ProblemName, is_error: bool, sightings: Vec<Occurrence>) -> HistoryEntry {
        let mut id = Digest::EMPTY;
        id.bytes(format!("{name:?} {}", sightings[0].example.seed).as_bytes());
        HistoryEntry {
            id: id.bits(),
            is_error,
            state: ProblemState::Open,
            sightings,
            findings: vec![name.finding.clone()],
            symptoms: name.id().names().into_iter().collect(),
            unread: None,
            programs: BTreeSet::new(),
            functions: BTreeMap::new(),
            fully_checked: String::new(),
            postponed: None,
            possible_moves: Vec::new(),
            edits: None,
            is_announced: false,
            name,
        }
    }

    /// Describes a problem of a campaign. Its runs with the iteration 0 are among the `known` ones. Returns none if only tests
    /// with a fixed seed have shown it: they have no other runs that could confirm a fix.
    pub(super) fn of(
        problem: &Problem<'_>,
        summary: &CampaignResults,
        code: &CodeVersion,
        known: &[ExampleRun],
    ) -> Option<HistoryEntry> {
        let lead = problem.lead();
        let mut sightings = Vec::new();
        for (test, failed) in problem.runs() {
            let sums = &summary.tests[test];
            if sums.test.seed.is_some() {
                continue;
            }
            let symptoms = problem.symptoms.iter().map(|(symptom, _)| symptom);
            let symptoms = symptoms.filter(|symptom| symptom.finding.rule == lead.finding.rule);
            let runs: Vec<(u64, Seed)> =
                symptoms.clone().filter_map(|symptom| symptom.iterations.get(&test)).flatten().copied().collect();
            let is_reported = sums.test == lead.result.test;
            let (iteration, seed) = if is_reported { (lead.result.iteration, lead.result.seed) } else { runs[0] };
            let example = if iteration == 0 {
                let original = known.iter().find(|example| run_key(example.seed) == run_key(seed));
                original.copied().unwrap_or(ExampleRun { seed, iteration })
            } else {
                ExampleRun { seed: sums.test.seed_of_run(summary.seed, iteration), iteration }
            };
            // Campaigns of earlier releases do not say which runs were in the sample.
            let is_sampled = SAMPLED_RULES.contains(&&*lead.finding.rule) && sums.sampled > 0;
            let sighting = Occurrence {
                test: sums.test.path(),
                test_digest: code.tests.get(&sums.test.path()).cloned(),
                rule: lead.finding.rule.clone(),
                example,
                rate: FailureRate { failed, played: if is_sampled { sums.sampled } else { sums.played } },
                latest: symptoms.filter_map(|symptom| symptom.latest.get(&test)).copied().max().unwrap_or_default(),
                tried: Vec::new(),
                failing: runs.iter().map(|(_, seed)| run_key(*seed)).collect(),
                evidence: RunsSinceEdit::default(),
                passed_before: BTreeMap::new(),
            };
            sightings.insert(if is_reported { 0 } else { sightings.len() }, sighting);
        }
        if sightings.is_empty() {
            return None;
        }
        let is_error = problem.is_error_without_strict(summary.mode);
        let mut entry = HistoryEntry::new(ProblemName::of(problem), is_error, sightings);
        entry.symptoms.extend(problem.all_groups().flat_map(|symptom| ProblemId::of(&symptom.finding).names()));
        entry.unread = Some(unread_variables(&lead.result, &lead.finding));
        for test in problem.runs().into_keys() {
            entry.note_seen(code, &summary.tests[test].test.path());
        }
        Some(entry)
    }

    /// Notes that the program of a test has the problem.
    pub(crate) fn note_seen(&mut self, code: &CodeVersion, test: &str) {
        self.state = ProblemState::Open;
        self.postponed = None;
        self.is_announced = false;
        self.begin_evidence(code);
        // A baseline must not allow what only an earlier program has had.
        if !self.programs.is_empty() && !self.is_in(code) {
            self.symptoms = self.name.id().names().into_iter().collect();
        }
        self.programs.extend(code.programs.get(test).cloned());
        self.functions.clear();
        for location in &self.name.diagnosis.locations {
            let key = CodeVersion::key(&location.file, &location.function);
            if let Some(digest) = code.functions.get(&key) {
                self.functions.insert(key, digest.clone());
            }
        }
    }

    /// Forgets all evidence for a fix, because this code has the problem.
    pub(super) fn begin_evidence(&mut self, code: &CodeVersion) {
        self.edits = (!code.tokens.is_empty()).then(Vec::new);
        self.sightings.iter_mut().for_each(Occurrence::forget_passes);
    }

    /// Lets the passes so far count for the code after an edit. If that takes back a part of an earlier edit, it may remove the
    /// fix. The passes since the earlier edit then say nothing.
    pub(super) fn follow_edit(&mut self, edit: &EditHashes) {
        let is_open = self.is_open();
        let Some(edits) = self.edits.as_mut().filter(|edits| is_open && edits.len() < EDITS) else {
            self.edits = None;
            self.sightings.iter_mut().for_each(Occurrence::forget_passes);
            return;
        };
        let kept = edits.iter().position(|earlier| edit.undoes_part_of(earlier)).unwrap_or(edits.len());
        for sighting in &mut self.sightings {
            sighting.carry_passes(edits.len());
            // Before the first edit, a fix can only be in code that raftlab does not read, such as a library.
            sighting.passed_before.retain(|_, earlier| (1..=kept).contains(earlier));
        }
        edits.push(edit.clone());
    }

    /// Adds what another entry knows of the same problem. The rates of the `fair` tests can replace its rates.
    pub(super) fn inherit(&mut self, other: &HistoryEntry, fair: &[String]) {
        // A short campaign may lack the tests in which it is an error.
        self.is_error |= other.is_error && other.is_open();
        self.programs.extend(other.programs.iter().cloned());
        self.symptoms.extend(other.symptoms.iter().cloned());
        for finding in &other.findings {
            if self.findings.iter().all(|own| own.rule != finding.rule) {
                self.findings.push(finding.clone());
            }
        }
        // Without a wrong step, its other tests may have shown another mistake.
        let shares_tests = other.is_open() && (self.name.is_vague() || !other.name.is_vague());
        for earlier in &other.sightings {
            match self.sightings.iter_mut().find(|own| own.test == earlier.test) {
                Some(own) => own.inherit(earlier, fair.contains(&earlier.test)),
                None if shares_tests => {
                    // Its passes belong to the edits of the other entry.
                    let mut sighting = earlier.clone();
                    sighting.forget_passes();
                    self.sightings.push(sighting);
                }
                None => {}
            }
        }
    }

    pub(crate) fn is_open(&self) -> bool {
        self.state == ProblemState::Open
    }

    pub(super) fn is_fixed(&self) -> bool {
        matches!(self.state, ProblemState::FixedInPlace | ProblemState::FixedElsewhere)
    }

    /// Lets a test that is as before stand in for an edited one, and opens the problem again if its test has returned.
    pub(super) fn follow_tests(&mut self, code: &CodeVersion) {
        for sighting in self.sightings.iter_mut().filter(|sighting| sighting.test_digest.is_none()) {
            sighting.test_digest = code.tests.get(&sighting.test).cloned();
        }
        self.sightings.order_by_key(|sighting| sighting.has_changed_test(code));
        let is_as_before =
            |sighting: &Occurrence| code.tests.contains_key(&sighting.test) && !sighting.has_changed_test(code);
        if self.state == ProblemState::TestChanged && self.sightings.iter().any(is_as_before) {
            self.state = ProblemState::Open;
        }
    }

    pub(crate) fn reported(&self) -> &Occurrence {
        &self.sightings[0]
    }

    pub(crate) fn reported_finding(&self) -> &Finding {
        self.finding_of(self.reported())
    }

    /// Returns the seed of the reported run, on the machine that has shown the problem.
    pub(crate) fn reported_seed(&self) -> Seed {
        let seed = self.reported().example.seed;
        if self.reported_finding().has_delayed_schedule() { seed.with_delayed_schedule() } else { seed }
    }

    pub(crate) fn is_nondeterminism(&self) -> bool {
        self.name.finding.rule == DETERMINISM
    }

    pub(super) fn finding_of(&self, sighting: &Occurrence) -> &Finding {
        self.findings.iter().find(|finding| finding.rule == sighting.rule).unwrap_or(&self.name.finding)
    }

    /// Returns whether this code is known to have it.
    pub(crate) fn is_in(&self, code: &CodeVersion) -> bool {
        code.programs.values().any(|program| self.programs.contains(program))
    }

    /// Returns whether a function of its report has changed since it was last seen.
    pub(crate) fn is_edited(&self, code: &CodeVersion) -> bool {
        !self.is_in(code) && self.functions.iter().any(|(key, digest)| code.functions.get(key) != Some(digest))
    }

    /// Returns whether the function at which its report begins is known to be as before.
    pub(crate) fn is_untouched(&self, code: &CodeVersion) -> bool {
        let Some(first) = self.name.diagnosis.locations.first() else { return false };
        let key = CodeVersion::key(&first.file, &first.function);
        self.functions.get(&key).is_some_and(|digest| code.functions.get(&key) == Some(digest))
    }

    /// Returns whether a complete report about this code has had it.
    pub(crate) fn is_fully_checked(&self, code: &CodeVersion) -> bool {
        code.programs.values().any(|program| *program == self.fully_checked)
    }

    pub(crate) fn is_postponed(&self, code: &CodeVersion) -> bool {
        self.postponed == Some(self.programs_in(code))
    }

    pub(super) fn programs_in(&self, code: &CodeVersion) -> Vec<String> {
        vec![code.program_of(&self.reported().test).to_owned()]
    }

    /// Returns whether its reported run lacked it when it was last repeated.
    pub(crate) fn has_passed_again(&self) -> bool {
        self.reported().evidence.has_example
    }

    /// Returns whether a changed program has run without it since it was last seen.
    pub(super) fn has_stayed_away(&self, code: &CodeVersion) -> bool {
        let has_passes = self.sightings.iter().any(|sighting| sighting.passes(code) > 0);
        let may_have_been_seen = self.sightings.iter().any(|sighting| sighting.evidence.is_ambiguous);
        (has_passes || self.has_passed_again()) && !may_have_been_seen
    }

    /// Returns whether a finding without a diagnosis can be this problem, wherever its code is now.
    pub(crate) fn can_be(&self, found: &Finding) -> bool {
        self.sightings.iter().any(|sighting| self.can_be_in(sighting, found))
    }

    /// The same, for a finding in the test of one occurrence.
    pub(super) fn can_be_in(&self, sighting: &Occurrence, found: &Finding) -> bool {
        let is_alike = |entry: &HistoryEntry| ProblemId::of(found).can_be(ProblemId::of(entry.finding_of(sighting)));
        is_alike(self) || self.if_moved().any(|moved| is_alike(&moved))
    }

    /// Returns the instant that the example of an occurrence must reach before it says anything about a fix.
    pub(super) fn instant_in(&self, sighting: &Occurrence) -> Instant {
        self.finding_of(sighting).at.unwrap_or_default().min(sighting.latest)
    }

    /// Returns the occurrences whose runs can confirm a fix. Only the reported run has been diagnosed, so the others can
    /// belong to another mistake. That matters if the student has repaired something in another function.
    pub(crate) fn confirming(&self, code: &CodeVersion) -> &[Occurrence] {
        let may_differ = self.name.diagnosis.step.is_some() && self.is_untouched(code);
        if may_differ { &self.sightings[..1] } else { &self.sightings }
    }

    /// Returns the number of runs that confirm a fix, if the problem has had this rate.
    pub(crate) fn needed(&self, rate: FailureRate, code: &CodeVersion) -> u64 {
        rate.runs_to_confirm() * if self.is_untouched(code) && !self.is_in(code) { WITHOUT_EDIT } else { 1 }
    }

    pub(crate) fn is_shown_by(&self, problem: &Problem<'_>) -> bool {
        problem.ids().any(|later| self.name.id().recurs_in(later))
    }

    /// Returns whether a problem has any of its symptoms, although the cause can be another.
    pub(super) fn resembles(&self, problem: &Problem<'_>) -> bool {
        let mut findings = problem.symptoms.iter().map(|(symptom, _)| &symptom.finding);
        findings.any(|found| ProblemId::of(found).can_be(ProblemId::of(&self.name.finding)) || self.has_had(found))
    }

    /// Returns whether a finding without a diagnosis can be this problem, or one of its consequences.
    pub(super) fn can_explain(&self, found: &Finding) -> bool {
        self.can_be(found) || self.has_had(found)
    }

    fn has_had(&self, found: &Finding) -> bool {
        ProblemId::of(found).names().iter().any(|name| self.symptoms.contains(name))
    }

    /// Keeps the runs of a finding that is probably this problem, so that the next check can diagnose them.
    pub(super) fn add_undiagnosed(&mut self, seen: HistoryEntry, code: &CodeVersion) {
        for mut sighting in seen.sightings {
            let has_rule = self.findings.iter().any(|finding| finding.rule == sighting.rule);
            if has_rule && self.sightings.iter().all(|own| own.test != sighting.test) {
                sighting.evidence_mut(code).is_ambiguous = true;
                self.sightings.push(sighting);
            }
        }
    }
}
