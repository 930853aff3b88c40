//! Finds the mistakes behind the symptoms of a campaign, and the order in which to fix them.
//!
//! A symptom that only ever follows others is their consequence. The remaining ones are the same mistake if they break the
//! same rule, begin at the same line, or miss the same duty in one function. Races are the same mistake if they have the same
//! variable, or lack the lock in the same function.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use super::location::{Found, Location};
use super::piece::Piece;
use super::summary::Summary;
use super::symptoms::{Kind, Symptom};
use crate::fact::internal::Fact;
use crate::oracle::{Rank, properties};
use crate::runner::run::outcome::NOT_WRITTEN;

/// One mistake, as far as raftlab can tell.
pub(crate) struct Problem<'a> {
    pub(crate) rank: Rank,
    /// Its symptoms with their source lines, the one that shows it best first.
    pub(crate) symptoms: Vec<(&'a Symptom, &'a [Location])>,
    /// What has only ever followed them.
    pub(crate) consequences: Vec<&'a Symptom>,
    /// What the student has not written yet, if that is all that is wrong.
    pub(crate) unwritten: Option<Piece>,
    /// The duty of the first wrong step of each symptom, with the file and the function of each of its lines.
    wrong_steps: BTreeSet<[&'a str; 3]>,
}

impl Symptom {
    /// Returns the variable of a data race.
    pub(crate) fn variable(&self) -> Option<&str> {
        match self.finding.evidence.first() {
            Some(Fact::DataRace { variable }) => Some(variable),
            _ => None,
        }
    }
}

impl<'a> Problem<'a> {
    pub(crate) fn lead(&self) -> &'a Symptom {
        self.symptoms[0].0
    }

    pub(crate) fn locations(&self) -> &'a [Location] {
        self.symptoms[0].1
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
        self.all_symptoms().flat_map(|symptom| &symptom.failed_tests).copied().collect()
    }

    /// Returns its own symptoms, and then the consequences.
    pub(crate) fn all_symptoms(&self) -> impl Iterator<Item = &'a Symptom> {
        self.symptoms.iter().map(|(symptom, _)| *symptom).chain(self.consequences.iter().copied())
    }

    /// Returns whether it is missing code, and no mistake.
    pub(crate) fn is_unwritten(&self) -> bool {
        self.unwritten.is_some() || self.lead().finding.rule == NOT_WRITTEN
    }

    fn is_same_mistake(&self, other: &Problem<'_>) -> bool {
        if self.unwritten.is_some() || other.unwritten.is_some() {
            return self.unwritten == other.unwritten;
        }
        !self.wrong_steps.is_disjoint(&other.wrong_steps)
            || self.symptoms.iter().any(|own| other.symptoms.iter().any(|other| have_one_cause(*own, *other)))
    }
}

fn have_one_cause((one, own): (&Symptom, &[Location]), (other, theirs): (&Symptom, &[Location])) -> bool {
    let lines = own.first().zip(theirs.first());
    match (one.variable(), other.variable()) {
        (Some(variable), Some(other)) => {
            variable == other
                || lines.is_some_and(|(own, other)| (&own.file, &own.function) == (&other.file, &other.function))
        }
        _ => one.finding.rule == other.finding.rule || lines.is_some_and(|(own, other)| own.place() == other.place()),
    }
}

impl Summary {
    /// Returns the mistakes of the implementation in the order in which to fix them. It needs the locations of
    /// [`Summary::origins`] to recognise all symptoms of one mistake.
    pub(crate) fn problems(&self) -> Vec<Problem<'_>> {
        let mut origins = self.origins();
        // A rule says more about a mistake than the check that fails because of it.
        origins.sort_by_key(|problem| (properties(&problem.lead().finding.rule).is_none(), problem.lead().rank));
        origins.sort_by_key(|problem| problem.lead().rank == Rank::Warning);
        let mut problems: Vec<Problem<'_>> = Vec::new();
        for origin in origins {
            problems.push(origin);
            // A race can join two others, one by its variable and one by its function.
            while let Some((kept, merged)) = first_pair(&problems) {
                let Problem { rank, symptoms, consequences, wrong_steps, .. } = problems.remove(merged);
                let kept = &mut problems[kept];
                kept.rank = kept.rank.min(rank);
                kept.symptoms.extend(symptoms);
                kept.wrong_steps.extend(wrong_steps);
                kept.consequences.extend(consequences);
            }
        }
        self.sort(&mut problems);
        problems
    }

    /// Returns each symptom that is no consequence of another one as a problem of its own, the most urgent first.
    pub(crate) fn origins(&self) -> Vec<Problem<'_>> {
        let owners = self.owners();
        let mut origins = Vec::new();
        for (kind, symptom) in self.symptoms.0.iter().filter(|(kind, _)| owners[kind] == *kind) {
            let followers = owners.iter().filter(|(other, owner)| **owner == kind && **other != kind);
            let found = self.locations.found(symptom.result.seed, &symptom.finding);
            let mut problem = Problem {
                unwritten: found.and_then(|found| found.unwritten),
                rank: symptom.rank,
                wrong_steps: self.wrong_step(symptom),
                symptoms: vec![(symptom, self.locations.of_finding(symptom.result.seed, &symptom.finding))],
                consequences: followers.map(|(other, _)| &self.symptoms.0[*other]).collect(),
            };
            problem.rank = problem.all_symptoms().map(|symptom| symptom.rank).min().unwrap_or(symptom.rank);
            if !problem.failed_tests().is_empty() {
                problem.rank = Rank::CourseFailure;
            }
            origins.push(problem);
        }
        self.sort(&mut origins);
        origins
    }

    /// Returns for each kind of symptom the one with which it begins. That is the kind itself unless it is a consequence.
    fn owners(&self) -> BTreeMap<&Kind, &Kind> {
        let all = &self.symptoms.0;
        let mut owners: BTreeMap<&Kind, &Kind> =
            all.iter().filter(|(_, symptom)| !self.always_follows(symptom)).map(|(kind, _)| (kind, kind)).collect();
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

    fn first_part(&self, tests: impl IntoIterator<Item = usize>) -> Option<&str> {
        tests.into_iter().map(|test| self.tests[test].test.part.as_str()).min()
    }

    /// Missing code comes after the errors of earlier parts, and before all others. Failed tests have the course's order.
    /// Of equally urgent problems, one with a proven mistake comes first. Repairing it often removes the others.
    fn sort(&self, problems: &mut [Problem<'_>]) {
        let unwritten = problems.iter().filter(|problem| problem.is_unwritten());
        let current_part = unwritten.filter_map(|problem| self.first_part(problem.runs().into_keys())).min();
        problems.sort_by_cached_key(|problem| {
            let found = self.locations.found(problem.lead().result.seed, &problem.lead().finding);
            let is_proven = found.is_some_and(|found| found.is_certain);
            let part = self.first_part(problem.runs().into_keys());
            let is_earlier_error = problem.rank != Rank::Warning && part < current_part;
            (
                !is_earlier_error,
                !problem.is_unwritten(),
                problem.unwritten,
                problem.rank,
                self.first_part(problem.failed_tests()),
                !is_proven,
                Reverse(problem.failed_tests().len()),
                Reverse(problem.runs().values().sum::<u64>()),
            )
        });
    }

    fn wrong_step(&self, symptom: &Symptom) -> BTreeSet<[&str; 3]> {
        let Some(Found { duty: Some(duty), locations, .. }) =
            self.locations.found(symptom.result.seed, &symptom.finding)
        else {
            return BTreeSet::new();
        };
        locations.iter().take(2).map(|line| [duty.as_str(), &line.file, &line.function]).collect()
    }

    fn always_follows(&self, symptom: &Symptom) -> bool {
        let known = symptom.parents.iter().filter(|(parent, _)| self.symptoms.0.contains_key(parent));
        known.map(|(_, runs)| runs).sum::<u64>() >= symptom.count()
    }
}

/// Returns the places of the first two problems that are the same mistake.
fn first_pair(problems: &[Problem<'_>]) -> Option<(usize, usize)> {
    let mut pairs = (0..problems.len()).rev().flat_map(|later| (0..later).map(move |earlier| (earlier, later)));
    pairs.find(|(earlier, later)| problems[*earlier].is_same_mistake(&problems[*later]))
}
