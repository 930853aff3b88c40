//! The tests that the user selects for an implementation.

use std::collections::BTreeMap;
use std::sync::Arc;

use regex::Regex;

use super::skeleton::NO_MAPREDUCE;
use super::under_test::Solution;
use crate::lang::go::GoSolution;
use crate::project::error::CommandError;
use crate::project::options::LabArgs;
use crate::sim::base::ImplementationProfile;
use crate::tester::cluster::LabKind;
use crate::tester::cluster::library::LibraryOffer;
use crate::tester::lab::{Edition, Lab, LabPart, LabTexts, SelectError, ServiceEdition, Test, Year};

impl dyn Solution {
    fn lab(&self, args: &LabArgs) -> Result<Lab, CommandError> {
        let mut lab = lab_of(args, self.course_repository(), ServiceEdition::default())?;
        if args.labs.is_empty() && !self.implementation().0.profile().has_course_interface {
            lab.parts.push(LabPart::of_libraries());
        }
        Ok(lab)
    }

    /// Returns the tests that the user selects, as the edition of a solution in Go plays them.
    pub(crate) fn select(
        &self,
        args: &LabArgs,
        names: &[String],
        filter: Option<&Regex>,
    ) -> Result<Vec<Arc<Test>>, CommandError> {
        let lab = self.lab(args)?;
        let mut tests = select(&lab, args, self.course_repository(), names, filter)?;
        if self.has_reference_raft() {
            leave_out_raft(&mut tests)?;
        }
        keep_applicable(&mut tests, self.implementation().0.offer(), self.implementation().0.profile())?;
        if !self.implementation().0.profile().has_course_interface {
            // The course's tester cannot run a library, so there is no verdict of the course.
            for test in &mut tests {
                Arc::make_mut(&mut Arc::make_mut(test).info).course_name.clear();
            }
        }
        Ok(tests)
    }

    /// Returns the X tests that apply to the parts among `names`, and that these do not select anyway.
    pub(crate) fn x_tests(&self, args: &LabArgs, names: &[String]) -> Result<Vec<Arc<Test>>, CommandError> {
        if !args.labs.is_empty() {
            return Ok(vec![]);
        }
        let lab = self.lab(args)?;
        let named = select(&lab, args, self.course_repository(), names, None)?;
        let mut tests = lab.x_tests_for(names);
        tests.retain(|test| named.iter().all(|own| own.info != test.info));
        tests.retain(|test| self.has_service_of(test) && !self.has_not_started(test));
        Ok(tests)
    }

    /// Returns the parts and tests that the user has named, but that are not among the `kept` tests.
    ///
    /// A name may lose some of raftlab's own tests. For example, `3X` has tests with snapshots, which old editions lack.
    pub(crate) fn named_but_left_out(
        &self,
        args: &LabArgs,
        names: &[String],
        filter: Option<&Regex>,
        kept: &[Arc<Test>],
    ) -> Result<Vec<String>, CommandError> {
        let lab = self.lab(args)?;
        let is_kept = |test: &Test| kept.iter().any(|own| own.path() == test.path());
        let is_of_users_file = !args.labs.is_empty();
        let all = ["all".to_owned()];
        let mut left_out = Vec::new();
        for name in if names.is_empty() { &all } else { names } {
            let selected = |filter| select(&lab, args, self.course_repository(), std::slice::from_ref(name), filter);
            let is_everything = selected(None)?.len() == lab.tests().count();
            let named = selected(filter)?;
            let has_run = named.iter().any(|test| is_kept(test));
            for test in named.iter().filter(|test| !is_kept(test)) {
                let is_missed = if self.has_reference_raft() && test.lab() == LabKind::Raft {
                    false
                } else if is_everything {
                    // Students expect that later labs are left out, but nobody expects that of a test that they wrote.
                    is_of_users_file && self.has_code_for(test)
                } else {
                    !has_run || is_of_users_file || test.info.is_of_course() && !self.has_code_for(test)
                };
                if is_missed {
                    let has_part = kept.iter().any(|own| own.info.part == test.info.part);
                    left_out.push(if has_part { test.path() } else { test.info.part.clone() });
                }
            }
        }
        left_out.dedup();
        Ok(left_out)
    }

    /// Returns the titles of the parts, by their names.
    pub(crate) fn part_titles(&self, args: &LabArgs) -> Result<BTreeMap<String, String>, CommandError> {
        let lab = self.lab(args)?;
        Ok(lab.parts.into_iter().map(|part| (part.name, part.title)).collect())
    }

    /// Returns the labs whose numbers its tests have.
    pub(crate) fn labs(&self, args: &LabArgs) -> ServiceEdition {
        labs_of(args, self.course_repository())
    }

    /// Leaves out the course's tests that the solution's edition lacks, unless the user has asked for them.
    pub(crate) fn keep_edition(&self, tests: &mut Vec<Arc<Test>>, names: &[String]) {
        let Some(solution) = self.course_repository().filter(|solution| !solution.has_adapter()) else { return };
        let syllabus = solution.syllabus();
        let is_named = |test: &Test| {
            names
                .iter()
                .any(|name| name.rsplit('/').next().is_some_and(|name| name.eq_ignore_ascii_case(&test.info.name)))
        };
        let is_foreign = |test: &Test| !test.info.is_of_course() && !test.info.part.ends_with('X') && !is_named(test);
        let foreign: Vec<String> = tests.iter().filter(|test| is_foreign(test)).map(|test| test.path()).collect();
        if !foreign.is_empty() && foreign.len() < tests.len() {
            tests.retain(|test| !is_foreign(test));
            crate::report::console::note(&format!(
                "skipping tests that are not in the {}; they only run by name: {}",
                if syllabus.is_foreign() { "tests of this repository".to_owned() } else { solution.origin() },
                foreign.join(" ")
            ));
        }
    }
}

/// Removes the tests that need more than an adapter offers, and names them. Fails if no other test is left.
fn keep_applicable(
    tests: &mut Vec<Arc<Test>>,
    offer: &LibraryOffer,
    profile: ImplementationProfile,
) -> Result<(), CommandError> {
    let mut paths: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for test in std::mem::take(tests) {
        match test.missing_in(offer, profile) {
            Some(missing) => paths.entry(missing).or_default().push(test.path()),
            None => tests.push(test),
        }
    }
    for (missing, paths) in paths {
        let text = format!("not applicable without {missing}: {}", paths.join(" "));
        if tests.is_empty() {
            return Err(CommandError::usage(format!(
                "{text}; docs/reference/adapters.md says how a library's adapter declares that"
            )));
        }
        crate::report::console::say(&text);
    }
    Ok(())
}

/// Removes the tests that would only judge the reference Raft. Fails if no other test is left.
fn leave_out_raft(tests: &mut Vec<Arc<Test>>) -> Result<(), CommandError> {
    let Some(first) = tests.iter().find(|test| test.lab() == LabKind::Raft).map(|test| test.path()) else {
        return Ok(());
    };
    tests.retain(|test| test.lab() != LabKind::Raft);
    if tests.is_empty() {
        return Err(CommandError::usage(format!(
            "{first} tests Raft alone, which --reference-raft replaces; name a test of a service, or leave the option out"
        )));
    }
    crate::report::console::say("--reference-raft leaves out the tests of Raft alone");
    Ok(())
}

pub(crate) fn labs_of(args: &LabArgs, solution: Option<&GoSolution>) -> ServiceEdition {
    solution.map(GoSolution::surroundings).unwrap_or_default().numbered(numbering(args, solution))
}

fn numbering(args: &LabArgs, solution: Option<&GoSolution>) -> Edition {
    args.edition.map(Year::numbering).or(solution.map(GoSolution::numbering)).unwrap_or_default()
}

/// Loads the labs that the user selects. A solution decides the numbering, and which tests the course has. Without one,
/// Raft has these `services` around it.
pub(crate) fn lab_of(
    args: &LabArgs,
    solution: Option<&GoSolution>,
    services: ServiceEdition,
) -> Result<Lab, CommandError> {
    if let Some(error) = solution.and_then(|solution| solution.skeleton.error.as_ref()) {
        return Err(CommandError::usage(error));
    }
    let texts = LabTexts::read(&args.labs, numbering(args, solution)).map_err(CommandError::usage)?;
    let mut texts = texts.with(solution.map_or(services, GoSolution::surroundings));
    if let Some(solution) = solution.filter(|solution| solution.numbering() == numbering(args, Some(solution))) {
        texts = texts.with_parts(&solution.skeleton.parts);
    }
    let mut lab = texts.lab().map_err(CommandError::usage)?;
    if let Some(solution) = solution {
        solution.tester().adapt(&mut lab, &texts);
        let syllabus = texts.is_course().then(|| solution.syllabus());
        syllabus.iter().for_each(|syllabus| syllabus.restrict(&mut lab));
        syllabus.iter().filter(|_| args.edition.is_none()).for_each(|syllabus| syllabus.rename(&mut lab));
    }
    Ok(lab)
}

/// Returns the tests of a lab that the user names.
pub(crate) fn select(
    lab: &Lab,
    args: &LabArgs,
    solution: Option<&GoSolution>,
    names: &[String],
    filter: Option<&Regex>,
) -> Result<Vec<Arc<Test>>, CommandError> {
    let is_alone = solution.is_none();
    let own = |name: &String| if args.labs.is_empty() { name.clone() } else { lab.own_name(name) };
    lab.select(&names.iter().map(own).collect::<Vec<_>>(), filter).map_err(|error| {
        let SelectError::Unknown { name, .. } = &error;
        let last = name.trim_end_matches("/...").rsplit('/').next().unwrap_or(name).to_lowercase();
        if ["1", "lab1", "mr", "mrapps", "mapreduce"].contains(&last.as_str()) {
            return CommandError::usage(format!("{NO_MAPREDUCE}. `raftlab list` shows the labs that it covers"));
        }
        if solution.is_some_and(|solution| {
            solution.surroundings() == ServiceEdition::Since2025 && solution.syllabus().is_foreign()
        }) {
            return CommandError::usage(format!(
                "{error}\nYour tests of Raft have other numbers than MIT's, so raftlab may lack your other labs. \
                 `raftlab doctor` prints the settings that name them"
            ));
        }
        let has_mits_names =
            |solution: &&GoSolution| !solution.syllabus().is_foreign() && solution.skeleton.parts.is_empty();
        let solution = solution.filter(|_| args.edition.is_none() && args.labs.is_empty()).filter(has_mits_names);
        let is_plain = is_alone && args.edition.is_none() && args.labs.is_empty();
        let other =
            if is_plain { later_name(name) } else { solution.and_then(|solution| other_numbering(solution, name)) };
        CommandError::usage(other.unwrap_or_else(|| error.to_string()))
    })
}

/// Explains a name that only exists in the numbering since 2024, if no solution in Go decides the numbering.
fn later_name(name: &str) -> Option<String> {
    let meant = Lab::course(Edition::From2024).select(&[name.to_owned()], None).ok()?;
    let same = Lab::course(Edition::To2023).tests().find(|test| test.info.name == meant[0].info.name)?.clone();
    Some(format!(
        "there is no part or test `{name}`: there is no Go solution here, so parts are numbered as until 2023. Use `{}`, or add \
         `--edition 2024`, or go to your solution's directory",
        if meant.len() == 1 { same.path() } else { same.info.part.clone() },
    ))
}

/// Explains a name that only exists in the numbering that the solution does not use.
fn other_numbering(solution: &GoSolution, name: &str) -> Option<String> {
    let own = solution.numbering();
    let (other, year) = if own == Edition::To2023 { (Edition::From2024, 2024) } else { (Edition::To2023, 2023) };
    let meant = Lab::course(other).select(&[name.to_owned()], None).ok()?;
    let same = Lab::course(own).tests().find(|test| test.info.name == meant[0].info.name)?.clone();
    Some(format!(
        "there is no part or test `{name}`: the Go solution in {} is of the {}, where this is `{}`. Use that name or \
         `--edition {year}`, or test raftlab's own Raft with `--reference`",
        solution.location().display(),
        solution.year?,
        if meant.len() == 1 { same.path() } else { same.info.part.clone() },
    ))
}
