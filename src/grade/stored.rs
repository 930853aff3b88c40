//! A grade in its folder, so that later commands can list it, merge it, and compute it again with other points.
//!
//! The runs are a campaign. `grade.json` has the rest. Earlier releases wrote the same facts to `junit.xml` and `build.log`.
#![cfg(unix)]

use std::fs;
use std::io;
use std::path::Path;
use std::sync::Arc;

use quick_junit::{Property, Report};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use super::compiling::go::is_go;
use super::hand_in::Origin;
use super::scores::iterations::Iterations;
use super::scores::ledger::{TRACES, empty, scoring, timeless};
use super::scores::resume::GRADE_FILE;
use super::scores::score::{Grade, Mark, State};
use crate::lab::{
    Credit, FailingRules, Grading, Points, Policy, Preset, Seeds, Statement, Test, Visibility, read_text,
};
use crate::oracle::RuleSet;
use crate::runner::{Manifest, StoreError, StoredCampaign, TestPlan, write_whole};

/// The version of `grade.json`. Until format 1, it had no policy, and the stored outcome of a run said whether it earns points.
const FORMAT: u32 = 2;

/// What reports need beyond a [`Grade`].
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Details {
    pub(crate) is_go: bool,
    #[serde(flatten)]
    pub(crate) origin: Origin,
    /// The options with which the student repeats a run.
    pub(crate) options_at_home: Vec<String>,
}

#[derive(Default, Serialize, Deserialize)]
struct GradeFile {
    format: u32,
    #[serde(flatten)]
    details: Details,
    build_error: Option<String>,
    not_graded: Option<String>,
    remarks: Vec<String>,
    marks: Vec<StoredMark>,
    #[serde(default)]
    policy: Option<Policy>,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    is_auto: bool,
}

#[derive(Serialize, Deserialize)]
struct StoredMark {
    state: State,
    /// In hundredths of a point.
    score: u64,
    max: u64,
    credit: String,
    visibility: Visibility,
    seeds: Seeds,
}

/// Reads a JSON file of grading, or returns none if it does not exist.
pub(super) fn read_json<T: DeserializeOwned>(path: &Path) -> Result<Option<T>, StoreError> {
    #[derive(Deserialize)]
    struct Head {
        format: u32,
    }
    let text = match read_text(path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
        text => text.map_err(|error| StoreError::Io { path: path.to_owned(), error })?,
    };
    match serde_json::from_str(&text).map_err(|error| unreadable(path, error))? {
        Head { format: ..=FORMAT } => serde_json::from_str(&text).map_err(|error| unreadable(path, error)),
        Head { format } => Err(unreadable(path, format!("it has format {format}, which needs a later raftlab"))),
    }
}

pub(super) fn write_json(path: &Path, content: &impl Serialize) -> Result<(), StoreError> {
    let text = serde_json::to_string_pretty(content).map_err(io::Error::from);
    text.and_then(|text| write_whole(path, (text + "\n").as_bytes()))
        .map_err(|error| StoreError::Io { path: path.to_owned(), error })
}

fn unreadable(path: &Path, text: impl ToString) -> StoreError {
    StoreError::Unreadable { path: path.to_owned(), line: None, text: text.to_string() }
}

impl Grade {
    /// Writes what the runs in `folder` do not tell.
    pub(crate) fn save(&self, details: &Details, folder: &Path) -> Result<(), StoreError> {
        let stored = |&Mark { grading, state, score, max }: &Mark| {
            let Grading { credit, visibility, seeds, .. } = grading;
            StoredMark { state, score: score.0, max: max.0, credit: credit.to_string(), visibility, seeds }
        };
        let file = GradeFile {
            format: FORMAT,
            details: details.clone(),
            build_error: self.build_error.clone(),
            not_graded: self.summary.obstacle.clone(),
            remarks: self.remarks.clone(),
            marks: self.marks.iter().map(stored).collect(),
            policy: self.policy().cloned(),
            is_auto: self.is_auto(),
        };
        write_json(&folder.join(GRADE_FILE), &file)
    }

    /// Reads the grade in a submission's folder.
    pub(crate) fn open(folder: &Path) -> Result<(Grade, Details), StoreError> {
        let stored = StoredCampaign::open(folder)?;
        let path = folder.join(GRADE_FILE);
        let file = match read_json::<GradeFile>(&path)? {
            Some(file) => file,
            None => of_earlier_release(folder)?,
        };
        let name = folder.file_name().unwrap_or_default().to_string_lossy().into_owned();
        let mut grade = Grade::unplayed(name, stored.manifest.clone(), file.not_graded);
        // Grading was killed before it wrote any mark if there is none.
        if ![0, grade.marks.len()].contains(&file.marks.len()) {
            return Err(unreadable(&path, "it has other tests than campaign.json"));
        }
        for (mark, StoredMark { state, score, max, credit, visibility, seeds }) in
            grade.marks.iter_mut().zip(file.marks)
        {
            let credit = credit.parse().map_err(|error| unreadable(&path, error))?;
            *mark = Mark {
                grading: Grading { credit, visibility, seeds, iterations: None },
                state,
                score: Points(score),
                max: Points(max),
            };
        }
        (grade.build_error, grade.remarks) = (file.build_error, file.remarks);
        let policy = file.policy.unwrap_or_else(|| grade.earlier_policy());
        grade.read_runs(&stored, &policy, file.is_auto)?;
        Ok((grade, file.details))
    }

    /// Returns the policy of a grade that does not store one.
    fn earlier_policy(&self) -> Policy {
        if !self.has_short_runs() {
            // Grading was killed before it wrote the policy.
            return Policy::default();
        }
        let mut policy = Policy::named(Preset::Strict);
        let rules = self.manifest.rule_set().filter(|rules| *rules != RuleSet::ALL).map(FailingRules);
        policy.state(&Statement { rules, ..Statement::default() });
        for (test, mark) in self.tests().filter(|(_, mark)| mark.grading.credit != Credit::All) {
            policy.set_credit(&test.test.name, Some(mark.grading.credit));
        }
        policy
    }

    /// Summarises the stored runs, as a policy judges them.
    fn read_runs(&mut self, stored: &StoredCampaign, policy: &Policy, is_auto: bool) -> Result<(), StoreError> {
        let mut scoring = scoring(&self.manifest, policy, self.marks.iter().map(|mark| mark.grading));
        scoring.is_auto = is_auto;
        let (mut summary, mut seen) =
            (empty(&self.manifest, Some(scoring)), vec![Iterations::default(); self.marks.len()]);
        stored.read_runs(|result| {
            if seen[summary.place_of(&result)].insert(result.iteration) {
                summary.add_graded(&timeless(result));
            }
        })?;
        summary
            .tests
            .iter_mut()
            .flat_map(|test| test.failures.iter_mut().skip(TRACES))
            .for_each(|failure| failure.trace = None);
        (summary.ending, summary.locations) = (stored.manifest.ending, stored.locations());
        summary.forget_histograms();
        summary.obstacle = self.summary.obstacle.take();
        self.summary = summary;
        Ok(())
    }

    /// Returns a grade without runs. Its tests are hidden, because their grading is unknown.
    pub(crate) fn unplayed(name: String, manifest: Manifest, obstacle: Option<String>) -> Grade {
        let grading = Grading { visibility: Visibility::Hidden, seeds: Seeds::Secret, ..Grading::default() };
        let mark = |test: &TestPlan| Mark {
            grading,
            state: State::Open,
            score: Points::default(),
            max: Points::whole(test.info.points),
        };
        let (marks, mut summary) = (manifest.tests.iter().map(mark).collect(), empty(&manifest, None));
        summary.obstacle = obstacle;
        Grade { name, build_error: None, manifest, summary, marks, remarks: vec![] }
    }

    /// Returns whether the stored runs tell the score under a policy. Earlier releases left out runs that could not earn
    /// points, and ended a run at its first error.
    pub(crate) fn can_be_scored_by(&self, policy: &Policy) -> bool {
        let has_other_rules = self.policy().is_some_and(|own| own.rules() != policy.rules());
        self.tests().all(|(test, mark)| {
            let has_other_credit = mark.grading.credit != policy.credit(&test.test.name);
            let lacks_runs = mark.state == State::Lost && (has_other_rules || has_other_credit);
            let lacks_verdicts = self.has_short_runs() && has_other_rules && test.cut_short > 0;
            !lacks_runs && !lacks_verdicts
        })
    }

    /// Computes the scores again from the runs in `folder`, with a policy, and with the points and the visibility of these tests.
    /// Returns whether a mark or the deductions have changed.
    pub(crate) fn rescore(&mut self, folder: &Path, tests: &[Arc<Test>], policy: &Policy) -> Result<bool, StoreError> {
        let (before, charges_alike) = (self.marks.clone(), self.policy().is_some_and(|own| own.charges_like(policy)));
        for (plan, mark) in self.manifest.tests.iter().zip(&mut self.marks) {
            mark.grading.credit = policy.credit(&plan.info.name);
            if let Some(test) = tests.iter().find(|test| test.info.name == plan.info.name) {
                (mark.grading.visibility, mark.max) = (test.grading.visibility, test.points());
            }
        }
        if self.marks != before || self.policy() != Some(policy) {
            self.read_runs(&StoredCampaign::open(folder)?, policy, self.is_auto())?;
        }
        for (played, mark) in self.summary.tests.iter().zip(&mut self.marks) {
            mark.settle(played, mark.state);
        }
        Ok(self.marks != before || !charges_alike)
    }
}

fn of_earlier_release(folder: &Path) -> Result<GradeFile, StoreError> {
    let (path, details) =
        (folder.join("junit.xml"), Details { is_go: is_go(&folder.join("src")), ..Details::default() });
    let text = match read_text(&path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => {
            return Ok(GradeFile { details, ..GradeFile::default() });
        }
        text => text.map_err(|error| StoreError::Io { path: path.clone(), error })?,
    };
    let report = Report::deserialize_from_str(&text).map_err(|error| unreadable(&path, error))?;
    let cases = report.test_suites.iter().flat_map(|suite| &suite.test_cases);
    let marks: Option<Vec<StoredMark>> = cases.map(|case| earlier_mark(&case.properties)).collect();
    let marks = marks.ok_or_else(|| unreadable(&path, "a test lacks its score"))?;
    let is_built = marks.iter().all(|mark| mark.state != State::NotBuilt);
    let build_error = (!is_built).then(|| fs::read_to_string(folder.join("build.log")).unwrap_or_default());
    let remarks = report
        .test_suites
        .iter()
        .take(1)
        .flat_map(|suite| values(&suite.properties, "remark"))
        .map(str::to_owned)
        .collect();
    Ok(GradeFile { details, build_error, remarks, marks, ..GradeFile::default() })
}

fn values<'a>(properties: &'a [Property], name: &'a str) -> impl Iterator<Item = &'a str> {
    properties.iter().filter(move |property| property.name.as_str() == name).map(|property| property.value.as_str())
}

fn earlier_mark(properties: &[Property]) -> Option<StoredMark> {
    fn word<T: DeserializeOwned>(text: &str) -> Option<T> {
        serde_json::from_value(text.replace(' ', "-").into()).ok()
    }
    let value = |name| values(properties, name).next();
    let points = |name| serde_json::from_str::<Points>(value(name)?).ok().map(|points| points.0);
    Some(StoredMark {
        state: word(value("state")?)?,
        score: points("score")?,
        max: points("max-score")?,
        credit: value("credit")?.to_owned(),
        visibility: word(value("visibility")?)?,
        seeds: word(value("seeds")?)?,
    })
}
