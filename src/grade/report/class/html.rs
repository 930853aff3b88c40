//! A class as one page that needs no network and no scripts. askama escapes all values.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use askama::Template;

use super::gradebook::{ABSENT, Gradebook, GradebookRow, ScoreStatistics};
use super::tests_of::{ClassTest, tests_of};
use crate::grade::report::verdicts::SubmissionVerdicts;
use crate::grade::report::{mark, names};
use crate::grade::{BugCost, Grade, GradingState, TestScore};
use crate::report::link;
use crate::report::plain::{line, rule_name};
use crate::runner::TestResults;
use crate::sim::base::OrderBy as _;
use crate::tester::lab::{Points, PolicyPreset};

/// Number of ranges in the distribution of the scores. Full marks have one more.
const RANGES: u64 = 10;

/// Maximum number of mistakes, and of the submissions that are named for each.
const SHOWN: usize = 10;

#[derive(Template)]
#[template(path = "class.html", config = "src/report/html/askama.toml")]
struct ClassPage<'a> {
    title: &'a str,
    overview: String,
    policy: Option<String>,
    differences: Vec<String>,
    max: Points,
    /// The mean score.
    mean: String,
    /// What the class would get under each named policy, as far as the runs tell.
    presets: Vec<OtherPolicy>,
    /// The submissions that are not graded, each with the reason.
    not_graded: Vec<(String, String)>,
    bars: Vec<HistogramBar>,
    causes: Vec<CommonBug>,
    parts: Vec<PartColumns>,
    rows: Vec<SubmissionRow>,
    absent: Vec<String>,
}

struct PartColumns {
    name: String,
    mean: Points,
    /// The path of each test, and its mean score.
    tests: Vec<(String, Points)>,
}

/// The submissions in one range of scores.
struct HistogramBar {
    range: String,
    submissions: usize,
    /// In percent of the highest bar.
    height: usize,
}

struct OtherPolicy {
    name: &'static str,
    means: String,
    /// The number of graded submissions whose runs do not tell this score.
    unknown: usize,
    spread: Option<ScoreStatistics>,
}

/// A kind of mistake in the class.
struct CommonBug {
    title: String,
    demand: &'static str,
    submissions: usize,
    /// The same mistake can fail the runs of one student, and cost another one nothing.
    groups: Vec<SameCostGroup>,
}

/// The submissions for which a mistake has the same cost.
struct SameCostGroup {
    cost: BugCost,
    submissions: usize,
    /// Rows and their names.
    who: Vec<(usize, String)>,
}

struct SubmissionRow {
    /// The student, or else the submission.
    name: String,
    /// The submission, if that is not the name.
    submission: String,
    feedback: String,
    score: String,
    /// The points that the tests have lost, unless there are none.
    lost: Option<Points>,
    deductions: Vec<String>,
    adjustments: Vec<String>,
    /// What is unusual.
    notes: String,
    /// The score under each named policy.
    alternatives: [String; PolicyPreset::ALL.len()],
    verdicts: SubmissionVerdicts,
    parts: Vec<PartScores>,
    diagrams: Vec<String>,
}

/// What a submission has earned in one part.
struct PartScores {
    sum: ScoreCell,
    tests: Vec<ScoreCell>,
}

struct ScoreCell {
    /// The name of its style.
    kind: &'static str,
    score: String,
    tooltip: String,
}

impl Gradebook<'_> {
    /// Returns the page. Its links lead to the folders of the submissions beside it.
    pub(crate) fn html(&self, title: &str) -> Result<String, askama::Error> {
        let grades = self.grades();
        let parts = PartColumns::all(&grades);
        let scores = grades.iter().filter_map(|grade| mark::score_of(grade)).collect();
        let page = ClassPage {
            title,
            overview: self.overview().unwrap_or_default(),
            policy: grades.iter().find_map(|grade| grade.policy()).map(ToString::to_string),
            differences: self.differences.sentences(),
            max: grades.iter().map(|grade| grade.max()).max().unwrap_or_default(),
            mean: mark::or(ScoreStatistics::of(scores).map(|scores| scores.mean), "–"),
            presets: PolicyPreset::ALL.into_iter().map(|preset| OtherPolicy::of(preset, &grades)).collect(),
            not_graded: grades
                .iter()
                .filter_map(|grade| Some((line(&grade.name), rule_name(grade.why_no_score()?))))
                .collect(),
            bars: bars(&grades),
            causes: self.common(),
            rows: self.rows.iter().map(|row| SubmissionRow::of(row, &parts)).collect(),
            absent: self.absent.iter().map(|student| line(student.label())).collect(),
            parts,
        };
        page.render()
    }

    /// Returns the errors that are no consequence of others, the most common first.
    fn common(&self) -> Vec<CommonBug> {
        let mut kinds: BTreeMap<String, BTreeMap<usize, BugCost>> = BTreeMap::new();
        for (place, row) in self.rows.iter().enumerate() {
            let problems = row.grade.summary.problems();
            for (mistake, cost) in row.grade.bug_costs(&problems) {
                // What costs most comes first.
                kinds
                    .entry(rule_name(&problems[mistake].lead().finding.rule))
                    .or_default()
                    .entry(place)
                    .or_insert(cost);
            }
        }
        let common = kinds.into_iter().map(|(rule, costs)| CommonBug {
            title: names::title(&rule),
            demand: names::demand(&rule),
            submissions: costs.len(),
            groups: self.groups(costs),
        });
        let mut common: Vec<CommonBug> = common.collect();
        common.order_by_key(|kind| (Reverse(kind.submissions), kind.groups[0].cost.clone()));
        common.truncate(SHOWN);
        common
    }

    /// Groups rows by what a mistake costs them.
    fn groups(&self, costs: BTreeMap<usize, BugCost>) -> Vec<SameCostGroup> {
        let mut rows: BTreeMap<BugCost, Vec<usize>> = BTreeMap::new();
        for (place, cost) in costs {
            rows.entry(cost).or_default().push(place);
        }
        let group = |(cost, places): (BugCost, Vec<usize>)| SameCostGroup {
            cost,
            submissions: places.len(),
            who: places.into_iter().take(SHOWN).map(|place| (place, self.rows[place].name())).collect(),
        };
        rows.into_iter().map(group).collect()
    }
}

impl PartColumns {
    fn all(grades: &[&Grade]) -> Vec<PartColumns> {
        let part = |tests: &[ClassTest]| {
            let sum: Points = tests.iter().map(|test| test.score).sum();
            PartColumns {
                name: tests[0].info.part.clone(),
                mean: Points(sum.0 / tests.iter().map(|test| test.submissions).fold(1, u64::max)),
                tests: tests.iter().map(|test| (test.info.path(), test.mean())).collect(),
            }
        };
        tests_of(grades).chunk_by(|one, other| one.info.part == other.info.part).map(part).collect()
    }
}

impl OtherPolicy {
    fn of(preset: PolicyPreset, grades: &[&Grade]) -> OtherPolicy {
        let scores: Vec<Points> = grades.iter().filter_map(|grade| grade.score_under(preset)).collect();
        let unknown = grades.iter().filter(|grade| grade.final_score().is_some()).count() - scores.len();
        OtherPolicy { name: preset.name(), means: preset.means(), unknown, spread: ScoreStatistics::of(scores) }
    }
}

fn bars(grades: &[&Grade]) -> Vec<HistogramBar> {
    let range = |grade: &&Grade| (grade.final_score()?.0 * RANGES).checked_div(grade.max().0);
    let ranges: Vec<u64> = grades.iter().filter_map(range).collect();
    let number = |range: u64| ranges.iter().filter(|other| **other == range).count();
    let Some(most) = (0..=RANGES).map(number).max().filter(|most| *most > 0) else { return vec![] };
    let bar = |range: u64| {
        let from = range * 100 / RANGES;
        let name = if range == RANGES { "100".to_owned() } else { format!("{from}+") };
        HistogramBar { range: name, submissions: number(range), height: number(range) * 100 / most }
    };
    (0..=RANGES).map(bar).collect()
}

impl SubmissionRow {
    fn of(row: &GradebookRow<'_>, parts: &[PartColumns]) -> SubmissionRow {
        let grade = row.grade;
        let link_to = |file: &str| link(&format!("{}/{file}", grade.name));
        let state = Some(mark::state_of(grade)).filter(|state| *state != "graded");
        let notes: Vec<&str> = state
            .into_iter()
            .chain(row.is_late.then_some("late"))
            .chain((!grade.remarks.is_empty()).then_some("remarks"))
            .collect();
        let (name, charge) = (row.name(), grade.charge());
        let deductions = charge.items.iter().map(|(offence, percent)| format!("\u{2212}{percent} {offence}"));
        let cap = charge.is_capped.then(|| format!("together \u{2212}{}", charge.total));
        SubmissionRow {
            submission: Some(line(&grade.name)).filter(|submission| *submission != name).unwrap_or_default(),
            name,
            feedback: link_to("feedback.html"),
            score: mark::or(grade.final_score(), "–"),
            lost: grade.final_score().map(|_| Points(grade.max().0 - grade.earned().0)).filter(|lost| {
                lost.0 > 0 && grade.build_error.is_none() && (grade.is_final() || !grade.has_set_score())
            }),
            adjustments: grade
                .adjustments
                .iter()
                .map(ToString::to_string)
                .chain(grade.scores_of_members())
                .map(|text| line(&text))
                .collect(),
            deductions: deductions.chain(cap).collect(),
            alternatives: PolicyPreset::ALL.map(|preset| mark::or(grade.score_under(preset), "–")),
            notes: notes.join(", "),
            verdicts: SubmissionVerdicts::of(grade, |_| true),
            parts: parts.iter().map(|part| PartScores::of(grade, part)).collect(),
            diagrams: row.diagrams.iter().map(|file| link_to(file)).collect(),
        }
    }
}

impl PartScores {
    fn of(grade: &Grade, part: &PartColumns) -> PartScores {
        let scored = |(path, _): &(String, _)| {
            let found = grade.tests().find(|(test, _)| test.test.path() == *path);
            found.filter(|(_, mark)| mark.state != GradingState::Open && mark::cell(grade, mark).is_some())
        };
        let tests: Vec<_> = part.tests.iter().map(scored).collect();
        // A sum without some of the tests would look like lost points.
        let complete: Option<Vec<_>> = tests.iter().copied().collect();
        PartScores {
            sum: complete.map_or_else(ScoreCell::open, |tests| ScoreCell::sum(&tests)),
            tests: tests.into_iter().map(|tested| tested.map_or_else(ScoreCell::open, ScoreCell::of)).collect(),
        }
    }
}

impl ScoreCell {
    fn open() -> ScoreCell {
        ScoreCell { kind: "open", score: "–".to_owned(), tooltip: String::new() }
    }

    fn of((test, mark): (&TestResults, &TestScore)) -> ScoreCell {
        ScoreCell { kind: mark::kind(test, mark), score: mark.score.to_string(), tooltip: mark::runs(test, mark) }
    }

    fn sum(tests: &[(&TestResults, &TestScore)]) -> ScoreCell {
        let score: Points = tests.iter().map(|(_, mark)| mark.score).sum();
        let max: Points = tests.iter().map(|(_, mark)| mark.max).sum();
        let missed: Vec<_> = tests.iter().filter(|(test, mark)| !mark::is_met(test, mark)).collect();
        let kind = if missed.is_empty() {
            "full"
        } else if missed.iter().all(|(test, mark)| mark::kind(test, mark) == "rule") {
            "rule"
        } else if score == Points::default() {
            "none"
        } else {
            "some"
        };
        let mut lines = vec![format!("{score} of {max} points")];
        lines.extend(missed.iter().map(|(test, mark)| format!("{}: {}", test.test.path(), mark::runs(test, mark))));
        ScoreCell { kind, score: score.to_string(), tooltip: lines.join("\n") }
    }
}
