//! Finds the mistakes behind the symptoms of a campaign, and the order in which to fix them.
//!
//! A symptom that only ever follows others is their consequence. [`ProblemId`] decides which of the others are one mistake.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use super::stored::Diagnoses;
use crate::analysis::diagnosis::identity::ProblemId;
use crate::analysis::diagnosis::location::Location;
use crate::analysis::diagnosis::piece::LabPiece;
use crate::analysis::diagnosis::stored::Diagnosis;
use crate::runner::{CampaignMode, CampaignResults, FindingGroup, FindingKind, NOT_WRITTEN};
use crate::sim::base::OrderBy as _;
use crate::sim::evidence::Fact;
use crate::tester::cluster::Check;
use crate::tester::rules::goroutines::KEPT_LOCK;
use crate::tester::rules::{FindingRank, RuleTopic, properties};

/// One mistake, as far as raftlab can tell.
pub(crate) struct Problem<'a> {
    pub(crate) rank: FindingRank,
    /// Its symptoms, the one that shows it best first.
    pub(crate) symptoms: Vec<(&'a FindingGroup, &'a Diagnosis)>,
    /// What has only ever followed them.
    pub(crate) consequences: Vec<&'a FindingGroup>,
    /// What the student has not written yet, if that is all that is wrong.
    pub(crate) unwritten: Option<LabPiece>,
    /// Whether the search for its cause has come to its end. If not, it may only be a symptom of another problem.
    pub(crate) is_searched: bool,
    /// Whether it is only a warning in its own tests, but an error in a later part of the campaign.
    is_error_later: bool,
    /// Whether it fails the campaign. Otherwise, it is a warning. Every report takes the severity from here.
    pub(crate) is_error: bool,
}

/// Why a problem has its place in the order.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum ProblemHarm {
    Unwritten,
    FailsCourseTest,
    /// A client has got a wrong result, or none.
    SeenByClient,
    LosesData,
    LeavesNoVerdict,
    FailsTest,
    Race,
    BreaksLimit,
    AgainstHandout,
    ErrorInLaterPart,
    /// A warning that `--strict` has made an error.
    StrictWarning,
    Warning,
}

impl<'a> Problem<'a> {
    pub(crate) fn lead(&self) -> &'a FindingGroup {
        self.symptoms[0].0
    }

    pub(crate) fn diagnosis(&self) -> &'a Diagnosis {
        self.symptoms[0].1
    }

    pub(crate) fn locations(&self) -> &'a [Location] {
        &self.diagnosis().locations
    }

    pub(crate) fn ids(&self) -> impl Iterator<Item = ProblemId<'a>> {
        self.symptoms.iter().map(|(symptom, diagnosis)| ProblemId::with(&symptom.finding, diagnosis))
    }

    /// Returns the number of runs that break the rule of the first symptom, by the index of their test.
    pub(crate) fn runs(&self) -> BTreeMap<usize, u64> {
        let mut all = BTreeMap::new();
        for (symptom, _) in self.symptoms.iter().filter(|(symptom, _)| symptom.finding.rule == self.lead().finding.rule)
        {
            for (test, runs) in &symptom.runs {
                let sum: &mut u64 = all.entry(*test).or_default();
                // A run can have several races, but only one finding of each other rule.
                *sum = if symptom.variable().is_some() { *runs.max(sum) } else { *sum + runs };
            }
        }
        all
    }

    /// Returns the tests of the course that fail because of it.
    pub(crate) fn failed_tests(&self) -> BTreeSet<usize> {
        self.symptoms.iter().flat_map(|(symptom, _)| &symptom.failed_tests).copied().collect()
    }

    /// Returns its own symptoms, and then the consequences.
    pub(crate) fn all_groups(&self) -> impl Iterator<Item = &'a FindingGroup> {
        self.symptoms.iter().map(|(symptom, _)| *symptom).chain(self.consequences.iter().copied())
    }

    /// Returns whether it has failed a gate.
    pub(crate) fn is_regression(&self) -> bool {
        self.all_groups().any(|symptom| symptom.regression.is_some())
    }

    /// Returns whether it is missing code, and no mistake.
    pub(crate) fn is_unwritten(&self) -> bool {
        self.unwritten.is_some() || self.lead().finding.rule == NOT_WRITTEN
    }

    pub(crate) fn harm(&self) -> ProblemHarm {
        // A failed check has the same rank as a rule of safety, and passes it on to its cause.
        let is_rule = |symptom: &FindingGroup| properties(&symptom.finding.rule).is_some();
        let breaks_safety = self.all_groups().any(|symptom| is_rule(symptom) && symptom.rank == FindingRank::Safety);
        let errors = || self.all_groups().filter(|symptom| symptom.rank != FindingRank::Warning);
        let is_of_handout = |symptom: &FindingGroup| {
            symptom.result.run.profile.has_course_interface
                && properties(&symptom.finding.rule).is_some_and(|rule| rule.is_of_handout)
        };
        match self.rank {
            _ if self.unwritten.is_some() => ProblemHarm::Unwritten,
            FindingRank::CourseFailure => ProblemHarm::FailsCourseTest,
            _ if errors().any(is_seen_by_client) => ProblemHarm::SeenByClient,
            FindingRank::Safety | FindingRank::Limit if errors().all(is_of_handout) => ProblemHarm::AgainstHandout,
            FindingRank::Safety if is_rule(self.lead()) && breaks_safety => ProblemHarm::LosesData,
            FindingRank::Safety if self.all_groups().any(|symptom| symptom.finding.has_ended_run()) => {
                ProblemHarm::LeavesNoVerdict
            }
            FindingRank::Safety => ProblemHarm::FailsTest,
            FindingRank::Race => ProblemHarm::Race,
            FindingRank::Limit => ProblemHarm::BreaksLimit,
            FindingRank::Warning if !self.is_error => ProblemHarm::Warning,
            FindingRank::Warning if self.all_groups().any(FindingGroup::has_failed_run) => ProblemHarm::StrictWarning,
            FindingRank::Warning => ProblemHarm::ErrorInLaterPart,
        }
    }

    /// Harm that has happened comes before harm that can happen. JSON has the released ranks, which do not tell these apart.
    fn urgency(&self) -> (FindingRank, bool) {
        match self.harm() {
            ProblemHarm::SeenByClient => (FindingRank::Safety, false),
            ProblemHarm::AgainstHandout => (FindingRank::Limit, true),
            _ => (self.rank, true),
        }
    }

    /// Returns whether it is a wrong message of Raft that has reached a failure of the service.
    fn has_misled(&self, other: &Problem<'_>) -> bool {
        let own = Vec::from_iter(
            self.all_groups().map(|symptom| &symptom.finding).filter(|finding| finding.is_about(RuleTopic::Applying)),
        );
        other.symptoms.iter().all(|(symptom, diagnosis)| {
            diagnosis.follows_delivery
                && symptom.result.run.findings().any(|earlier| own.iter().any(|own| own.rule == earlier.rule))
        })
    }

    /// Returns whether it should be read before a problem whose cause is unknown: its own cause is known, and it has broken a
    /// rule about the same subject earlier in that problem's run. That proves no link, so both stay problems of their own.
    fn is_lead_for(&self, other: &Problem<'_>) -> bool {
        let has_cause =
            |problem: &Problem<'_>| problem.diagnosis().step.is_some() || problem.lead().finding.place.is_some();
        let (own, FindingGroup { result, finding: later, .. }) = (&self.lead().finding, other.lead());
        let subjects = properties(&own.rule).map_or(&[][..], |rule| rule.subjects);
        let is_earlier = result.run.findings().any(|finding| finding.rule == own.rule && finding.at < later.at);
        let is_unexplained = other.is_searched && !has_cause(other) && !other.is_unwritten();
        self.is_error
            && has_cause(self)
            && is_unexplained
            && is_earlier
            && subjects.iter().any(|subject| later.is_about(*subject))
    }

    pub(crate) fn is_error_without_strict(&self, mode: CampaignMode) -> bool {
        self.rank != FindingRank::Warning || self.is_error_later && mode == CampaignMode::Check
    }

    /// Returns whether a student who skips the optional challenges can ignore this problem.
    pub(crate) fn is_only_of_challenges(&self, results: &CampaignResults) -> bool {
        let is_mistake = |symptom: &FindingGroup| {
            let breaks_rule = properties(&symptom.finding.rule).is_some();
            // A deadlock has a place in the code, and a failed check has none. Keeping a lock only makes others wait.
            let has_wrong_line = symptom.finding.place.is_some() && symptom.finding.rule != KEPT_LOCK;
            breaks_rule
                || has_wrong_line
                || symptom.finding.is_panic()
                || symptom.runs.keys().any(|test| !results.tests[*test].test.is_challenge())
        };
        !self.all_groups().any(is_mistake)
    }

    fn is_same_mistake(&self, other: &Problem<'_>) -> bool {
        let pairs = || self.ids().flat_map(|own| other.ids().map(move |theirs| (own, theirs)));
        // A symptom without a diagnosis must not join two different mistakes.
        pairs().any(|(own, theirs)| own.can_be(theirs)) && !pairs().any(|(own, theirs)| own.has_other_cause(theirs))
    }
}

/// Returns the mistakes of the implementation in the order in which to fix them. It needs the locations of
/// [`origins`] to recognise all symptoms of one mistake.
pub(super) fn problems<'a>(results: &'a CampaignResults, known: &'a Diagnoses) -> Vec<Problem<'a>> {
    let mut origins = origins(results, known);
    // A rule says more about a mistake than the check that fails because of it.
    origins.order_by_key(|problem| (properties(&problem.lead().finding.rule).is_none(), problem.lead().rank));
    origins.order_by_key(|problem| problem.diagnosis().follows_delivery);
    origins.order_by_key(|problem| (!problem.is_regression(), problem.lead().rank == FindingRank::Warning));
    let mut problems: Vec<Problem<'_>> = Vec::new();
    for origin in origins {
        problems.push(origin);
        // A symptom can join two others, one by its rule and one by its wrong step.
        while let Some((kept, merged)) = first_pair(&problems) {
            let Problem { rank, symptoms, consequences, is_searched, .. } = problems.remove(merged);
            let kept = &mut problems[kept];
            kept.rank = kept.rank.min(rank);
            kept.is_searched |= is_searched;
            kept.symptoms.extend(symptoms);
            kept.consequences.extend(consequences);
        }
    }
    sort(results, &mut problems);
    problems
}

/// Returns each symptom that is no consequence of another one as a problem of its own, the most urgent first.
pub(crate) fn origins<'a>(results: &'a CampaignResults, known: &'a Diagnoses) -> Vec<Problem<'a>> {
    let owners = owners(results);
    let mut origins = Vec::new();
    for (kind, symptom) in results.symptoms.0.iter().filter(|(kind, _)| owners[kind] == *kind) {
        let followers = owners.iter().filter(|(other, owner)| **owner == kind && **other != kind);
        let diagnosis = known.diagnosis(symptom.result.seed, &symptom.finding);
        let diagnosis = diagnosis.unwrap_or(const { &Diagnosis::UNKNOWN });
        let mut problem = Problem {
            unwritten: diagnosis.unwritten,
            is_searched: known.has_searched(symptom.result.seed, &symptom.finding),
            is_error_later: false,
            is_error: false,
            rank: symptom.rank,
            symptoms: vec![(symptom, diagnosis)],
            consequences: followers.map(|(other, _)| &results.symptoms.0[*other]).collect(),
        };
        problem.rank = problem.all_groups().map(|symptom| symptom.rank).min().unwrap_or(symptom.rank);
        if !problem.failed_tests().is_empty() {
            problem.rank = FindingRank::CourseFailure;
        }
        origins.push(problem);
    }
    sort(results, &mut origins);
    origins
}

/// Returns for each kind of symptom the one with which it begins. That is the kind itself unless it is a consequence.
fn owners(results: &CampaignResults) -> BTreeMap<&FindingKind, &FindingKind> {
    let all = &results.symptoms.0;
    let mut owners: BTreeMap<&FindingKind, &FindingKind> =
        all.iter().filter(|(_, symptom)| !always_follows(results, symptom)).map(|(kind, _)| (kind, kind)).collect();
    loop {
        let adopted = all.iter().filter(|(kind, _)| !owners.contains_key(kind)).find_map(|(kind, symptom)| {
            let known = symptom.parents.iter().filter(|(parent, _)| owners.contains_key(parent));
            Some((kind, owners[known.max_by_key(|(_, runs)| **runs)?.0]))
        });
        let Some((kind, owner)) = adopted else { break };
        owners.insert(kind, owner);
    }
    // Symptoms that only follow each other have no better owner.
    for kind in all.keys() {
        owners.entry(kind).or_insert(kind);
    }
    owners
}

fn first_part(results: &CampaignResults, tests: impl IntoIterator<Item = usize>) -> Option<&str> {
    tests.into_iter().map(|test| results.tests[test].test.part.as_str()).min()
}

/// Missing code comes after the errors of earlier parts, and before all others. Failed tests have the course's order.
/// Of equally urgent problems, one with a proven mistake comes first, and one with an unknown cause last. Repairing the first
/// often removes the others.
fn sort(results: &CampaignResults, problems: &mut [Problem<'_>]) {
    let unwritten = problems.iter().filter(|problem| problem.is_unwritten());
    let current_part = unwritten.filter_map(|problem| first_part(results, problem.runs().into_keys())).min();
    let is_written = |part: &str| current_part.is_none_or(|current| part < current);
    // Without a failed run, a check has only left out a part because of `--confirm` or a limit.
    let counts_all_parts = results.mode == CampaignMode::Check && results.failed() == 0;
    for problem in problems.iter_mut() {
        let mut tests =
            results.tests.iter().filter(|test| (test.played > 0 || counts_all_parts) && is_written(&test.test.part));
        let finding = &problem.lead().finding;
        problem.is_error_later = problem.rank == FindingRank::Warning
            && !results.shown.lacks_saves()
            && tests.any(|test| finding.severity_in(&test.test).is_error());
        let has_failed_run = problem.all_groups().any(FindingGroup::has_failed_run);
        problem.is_error = has_failed_run || problem.is_error_without_strict(results.mode);
    }
    problems.order_by_key(|problem| {
        let part = first_part(results, problem.runs().into_keys().chain(problem.failed_tests()));
        let is_earlier_error = problem.rank != FindingRank::Warning && part < current_part;
        (
            !is_earlier_error,
            !problem.is_unwritten(),
            problem.unwritten,
            problem.rank == FindingRank::Warning,
            problem.is_only_of_challenges(results),
            problem.urgency(),
            !problem.is_error_later,
            first_part(results, problem.failed_tests()),
            !problem.diagnosis().is_proven(),
            problem.diagnosis().step.is_none() && problem.lead().finding.place.is_none(),
            Reverse(problem.failed_tests().len()),
            Reverse(problem.runs().values().sum::<u64>()),
        )
    });
    for later in 0..problems.len() {
        if let Some(lead) = problems[later..].iter().position(|other| other.is_lead_for(&problems[later])) {
            problems[later..=later + lead].rotate_right(1);
        }
    }
    problems.order_by_key(|problem| !problem.is_regression());
}

fn always_follows(results: &CampaignResults, symptom: &FindingGroup) -> bool {
    // A regression must not disappear behind an old problem.
    let can_explain = |parent: &FindingGroup| symptom.regression.is_none() || parent.regression.is_some();
    let known = symptom.parents.iter().filter(|(parent, _)| results.symptoms.0.get(parent).is_some_and(can_explain));
    known.map(|(_, runs)| runs).sum::<u64>() >= symptom.count()
}

/// Returns the places of the first two problems that are the same mistake.
fn first_pair(problems: &[Problem<'_>]) -> Option<(usize, usize)> {
    let mut pairs = (0..problems.len()).rev().flat_map(|later| (0..later).map(move |earlier| (earlier, later)));
    pairs.find(|(earlier, later)| {
        let (earlier, later) = (&problems[*earlier], &problems[*later]);
        earlier.has_misled(later) || earlier.is_same_mistake(later)
    })
}

fn is_seen_by_client(FindingGroup { finding, .. }: &FindingGroup) -> bool {
    if let Some(rule) = properties(&finding.rule) {
        return rule.is_of_results;
    }
    finding.evidence.iter().any(|fact| match fact {
        // A deadlock takes the place of the finding that has noticed it.
        Fact::NoticedBy { rule } => rule == Check::Completion.name(),
        Fact::CallNotReturned { .. }
        | Fact::CallReturned { .. }
        | Fact::ReadOtherValue { .. }
        | Fact::ReadOtherThanOwn { .. } => true,
        _ => false,
    })
}
