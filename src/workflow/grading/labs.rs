//! Decides which tests are graded, how their parts are numbered, and what costs points.

use std::path::Path;
use std::sync::Arc;

use super::super::error::Failed;
use super::super::grade_options::GradeArgs;
use super::policy;
use crate::golang::Solution;
use crate::grade::PUBLISHED;
use crate::lab::{
    Conditions, Edition, Inspection, Lab, LabTexts, Part, Policy, Seeds, Services, Test, UnsafeCode, Visibility, Year,
};

/// Parts that are graded by default: the course's Raft.
const PARTS: [&str; 4] = ["2A", "2B", "2C", "2D"];

/// The years of each of [`Services::ALL`].
const WHEN: [&str; 3] = ["until 2023", "in 2024", "since 2025"];

/// The tests to grade, and the requirements of their labs.
pub(crate) struct Labs {
    pub(crate) numbering: Edition,
    services: Services,
    pub(crate) texts: LabTexts,
    /// Only with the tests that are graded.
    pub(crate) lab: Lab,
    pub(super) conditions: Conditions,
    pub(crate) policy: Policy,
}

/// How the grades that are already in the folder were made.
#[derive(Clone, Default)]
pub(crate) struct Precedent {
    pub(crate) services: Option<Services>,
    pub(crate) policy: Policy,
}

/// Returns the tests that the user selects. `of_hand_ins` are the editions of the hand-ins.
pub(crate) fn select(args: &GradeArgs, of_hand_ins: &[Services], stored: &Precedent) -> Result<Labs, Failed> {
    if let Some(services) = args.lab.edition.map(Year::services).or(stored.services) {
        return Labs::of(args, services, stored);
    }
    let count = |services: Services| of_hand_ins.iter().filter(|own| **own == services).count();
    let here = of_hand_ins.is_empty().then(|| Solution::find(Path::new("."))).flatten();
    let here = here.and_then(|solution| solution.year()).map(Year::services);
    let mut editions = Services::ALL;
    editions.sort_by_key(|services| (Some(*services) != here, std::cmp::Reverse(count(*services))));
    let mut fitting = editions.into_iter().filter_map(|services| Labs::of(args, services, stored).ok());
    let Some(usual) = fitting.next() else { return Labs::of(args, editions[0], stored) };
    match fitting.find(|other| count(other.services) > 0 && !usual.names().eq(other.names())) {
        Some(other) => Err(Failed::usage(format!(
            "--test {} is ambiguous: {} of the hand-ins number the labs as {}, and {} as {}. Add\n  \
             --edition {} for {}, or\n  --edition {} for {}",
            args.tests.join(","),
            count(usual.services.min(other.services)),
            WHEN[usual.services.min(other.services) as usize],
            count(usual.services.max(other.services)),
            WHEN[usual.services.max(other.services) as usize],
            usual.services.year(),
            usual.titles(),
            other.services.year(),
            other.titles()
        ))),
        None => Ok(usual),
    }
}

impl Labs {
    fn of(args: &GradeArgs, services: Services, stored: &Precedent) -> Result<Labs, Failed> {
        let numbering = services.numbering();
        let mut texts = LabTexts::read(&args.lab.labs, numbering).map_err(Failed::usage)?.with(services);
        texts.tester = args.skeleton.as_deref().and_then(Solution::find).as_ref().map(Solution::written_settings);
        let mut lab = texts.lab().map_err(Failed::usage)?;
        let names: Vec<String> = match (args.tests.is_empty(), texts.is_course()) {
            (true, true) => PARTS.iter().map(|part| numbering.part_name(part)).collect(),
            (_, true) => args.tests.clone(),
            (_, false) => args.tests.iter().map(|name| lab.own_name(name)).collect(),
        };
        let mut tests = lab.select(&names, None).map_err(Failed::usage)?;
        if texts.is_course() {
            let selections = names.iter().filter_map(|name| lab.select(std::slice::from_ref(name), None).ok());
            let singles: Vec<Arc<Test>> = selections.filter(|tests| tests.len() == 1).flatten().collect();
            tests.retain(|test| test.info.is_graded_with_part() || singles.iter().any(|own| own.info == test.info));
        }
        if tests.is_empty() {
            return Err(Failed::nothing("these labs have no test"));
        }
        lab.keep(&tests);
        let conditions = conditions(&lab.parts);
        let policy = policy::stated(args, &stored.policy, Some((&texts, &lab, &conditions)))?;
        for test in lab.parts.iter_mut().flat_map(|part| &mut part.tests) {
            Arc::make_mut(test).grading.credit = policy.credit(&test.info.name);
        }
        Ok(Labs { numbering, services, texts, conditions, lab, policy })
    }

    fn names(&self) -> impl Iterator<Item = &str> {
        self.lab.tests().map(|test| test.info.name.as_str())
    }

    /// Names the parts, such as `3A (Leader election)`.
    pub(crate) fn titles(&self) -> String {
        self.lab.parts.iter().map(|part| format!("{} ({})", part.name, part.title)).collect::<Vec<_>>().join(", ")
    }

    /// Returns the options that play the same runs with the teacher's files.
    pub(crate) fn options(&self, args: &GradeArgs) -> Vec<String> {
        let files = args.lab.labs.iter().map(|file| file.display().to_string());
        self.options_with(self.numbering, args.lab.edition.is_some(), files)
    }

    /// Returns the options with which a student repeats a run, and the lab files that these name. The teacher's own
    /// files would reveal what is hidden.
    pub(super) fn at_home(&self, is_go: bool) -> (Vec<String>, Vec<(String, String)>) {
        let is_public =
            |test: &&Arc<Test>| (test.grading.visibility, test.grading.seeds) == (Visibility::Visible, Seeds::Public);
        let mut numberings = self.lab.tests().filter(is_public).map(|test| test.built_in_numbering());
        let first = numberings.next().unwrap_or(Some(self.numbering));
        if let Some(numbering) = first.filter(|_| numberings.all(|other| other == first)) {
            return (self.options_with(numbering, is_go, std::iter::empty()), vec![]);
        }
        let is_kept = |name: &str| {
            let named = self.lab.select(&[name.rsplit('/').next().unwrap_or(name).to_owned()], None);
            named.is_ok_and(|tests| tests.iter().all(|test| is_public(&test)))
        };
        let placed = |(name, text): (String, String)| {
            (format!("{PUBLISHED}/{}", Path::new(&name).file_name().unwrap_or_default().display()), text)
        };
        let files: Vec<(String, String)> = self.texts.reduced(is_kept).into_iter().map(placed).collect();
        (self.options_with(self.numbering, is_go, files.iter().map(|(name, _)| name.clone())), files)
    }

    /// A solution in Go has a numbering of its own, so its commands always state one.
    fn options_with(&self, numbering: Edition, is_stated: bool, files: impl Iterator<Item = String>) -> Vec<String> {
        let year = if numbering == self.numbering { self.services.year() } else { numbering.year() };
        let edition = (is_stated || numbering != Edition::default()).then(|| ["--edition".to_owned(), year.to_owned()]);
        edition.into_iter().chain(files.map(|file| ["--lab".to_owned(), file])).flatten().collect()
    }
}

fn conditions(parts: &[Part]) -> Conditions {
    let mut conditions = Conditions::default();
    for part in parts {
        conditions.dependencies.extend(part.conditions.dependencies.iter().cloned());
        if part.conditions.unsafe_code == UnsafeCode::Forbid {
            conditions.unsafe_code = UnsafeCode::Forbid;
        }
        if part.conditions.inspect == Inspection::Required {
            conditions.inspect = Inspection::Required;
        }
    }
    conditions.dependencies.sort();
    conditions.dependencies.dedup();
    conditions
}

#[cfg(test)]
mod tests {
    use clap::{Args as _, FromArgMatches as _};

    use super::*;

    #[test]
    fn only_the_skeleton_has_the_staffs_tester() {
        let root = tempfile::tempdir().unwrap();
        std::fs::create_dir(root.path().join("raft")).unwrap();
        let tester = "import \"labrpc\"\nfunc make_config() {\nch := make(chan ApplyMsg, 7)\nMake(ch)\n}";
        std::fs::write(root.path().join("raft/config.go"), tester).unwrap();
        let buffer = |words: &[&str]| {
            let matches = GradeArgs::augment_args(clap::Command::new("grade")).try_get_matches_from(words).unwrap();
            let labs =
                Labs::of(&GradeArgs::from_arg_matches(&matches).unwrap(), Services::Of2023, &Precedent::default());
            labs.ok().unwrap().texts.tester.map(|tester| tester.buffer)
        };
        let folder = root.path().to_str().unwrap();
        assert_eq!([buffer(&["grade", folder]), buffer(&["grade", "class", "--skeleton", folder])], [None, Some(7)]);
    }
}
