//! Decides which tests are graded, how their parts are numbered, and which rules cost points.

use std::path::Path;
use std::sync::Arc;

use super::super::args::{GradeArgs, numbering};
use super::super::error::Failed;
use crate::lab::{Conditions, Edition, Inspection, Lab, LabTexts, Part, Seeds, Test, UnsafeCode, Visibility};
use crate::oracle::{LINEARIZABILITY, RuleSet};

/// Parts that are graded by default: the course's Raft.
const PARTS: [&str; 4] = ["2A", "2B", "2C", "2D"];

/// The folder beside a student's feedback with the lab files that its commands need.
pub(super) const PUBLISHED: &str = "labs";

/// The tests to grade, and the requirements of their labs.
pub(super) struct Labs {
    pub(super) numbering: Edition,
    pub(super) texts: LabTexts,
    /// Only with the tests that are graded.
    pub(super) lab: Lab,
    pub(super) conditions: Conditions,
    /// The rules that cost points.
    pub(super) rules: RuleSet,
}

/// Returns the tests that the user selects. `of_hand_ins` are the numberings of the hand-ins, and `stored` is that of the
/// grades that are already there.
pub(super) fn select(args: &GradeArgs, of_hand_ins: &[Edition], stored: Option<Edition>) -> Result<Labs, Failed> {
    if let Some(edition) = args.lab.edition.map(Edition::from).or(stored) {
        return Labs::of(args, edition);
    }
    let later = of_hand_ins.iter().filter(|edition| **edition == Edition::From2024).count();
    let earlier = of_hand_ins.len() - later;
    let is_later = if of_hand_ins.is_empty() { numbering(None) == Edition::From2024 } else { later > earlier };
    let [usual, other] =
        if is_later { [Edition::From2024, Edition::To2023] } else { [Edition::To2023, Edition::From2024] };
    match (Labs::of(args, usual), Labs::of(args, other)) {
        (Ok(usual), Ok(other)) if earlier.min(later) > 0 && !usual.names().eq(other.names()) => {
            Err(Failed::usage(format!(
                "--test {} is ambiguous: {earlier} of the hand-ins number the labs as until 2023, and {later} as since 2024. Add\n  \
             --edition {} for {}, or\n  --edition {} for {}",
                args.tests.join(","),
                usual.numbering.year(),
                usual.titles(),
                other.numbering.year(),
                other.titles()
            )))
        }
        (Err(_), Ok(other)) => Ok(other),
        (usual, _) => usual,
    }
}

impl Labs {
    fn of(args: &GradeArgs, numbering: Edition) -> Result<Labs, Failed> {
        let texts = LabTexts::read(&args.lab.labs, numbering).map_err(Failed::usage)?;
        let mut lab = texts.lab().map_err(Failed::usage)?;
        let names: Vec<String> = match (args.tests.is_empty(), texts.is_course()) {
            (true, true) => PARTS.iter().map(|part| numbering.part_name(part)).collect(),
            (_, true) => args.tests.clone(),
            (_, false) => args.tests.iter().map(|name| lab.own_name(name)).collect(),
        };
        let tests = lab.select(&names, None).map_err(Failed::usage)?;
        if tests.is_empty() {
            return Err(Failed::nothing("these labs have no test"));
        }
        lab.parts
            .iter_mut()
            .for_each(|part| part.tests.retain(|test| tests.iter().any(|other| Arc::ptr_eq(other, test))));
        lab.parts.retain(|part| !part.tests.is_empty());
        let mut rules = args.rules.map_or_else(|| rules_of(&texts), Ok)?;
        if rules.is_empty() && tests.iter().any(|test| test.service().is_some()) {
            rules = RuleSet::ALL.only(&LINEARIZABILITY);
        }
        Ok(Labs { numbering, texts, conditions: conditions(&lab.parts), lab, rules })
    }

    fn names(&self) -> impl Iterator<Item = &str> {
        self.lab.tests().map(|test| test.info.name.as_str())
    }

    /// Names the parts, such as `3A (Leader election)`.
    pub(super) fn titles(&self) -> String {
        self.lab.parts.iter().map(|part| format!("{} ({})", part.name, part.title)).collect::<Vec<_>>().join(", ")
    }

    /// Returns the options that play the same runs with the teacher's files.
    pub(super) fn options(&self, args: &GradeArgs) -> Vec<String> {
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
        let edition = (is_stated || numbering != Edition::default())
            .then(|| ["--edition".to_owned(), numbering.year().to_owned()]);
        let rules = (self.rules != RuleSet::ALL).then(|| format!("--rules={}", self.rules));
        edition.into_iter().chain(files.map(|file| ["--lab".to_owned(), file])).flatten().chain(rules).collect()
    }
}

fn rules_of(texts: &LabTexts) -> Result<RuleSet, Failed> {
    let all = texts.rules().map_err(Failed::usage)?;
    let Some((file, rules)) = all.first() else { return Ok(RuleSet::ALL) };
    match all.iter().find(|(_, others)| others != rules) {
        Some((other, _)) => Err(Failed::usage(format!(
            "{file} and {other} have different `rules`; make them equal, or choose with --rules"
        ))),
        None => Ok(*rules),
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
