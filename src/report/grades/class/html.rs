//! A class as one page that needs no network and no scripts. askama escapes all values.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use askama::Template;

use super::gradebook::{ABSENT, Gradebook, Row, Spread};
use super::tests_of::tests_of;
use crate::grade::internal::{Cost, Grade, Mark, State};
use crate::lab::{Points, Preset};
use crate::report::grades::verdicts::Verdicts;
use crate::report::grades::{mark, names};
use crate::report::link;
use crate::report::plain::{line, rule_name};
use crate::runner::internal::TestSummary;

/// Number of ranges in the distribution of the scores. Full marks have one more.
const RANGES: u64 = 10;

/// Maximum number of mistakes, and of the submissions that are named for each.
const SHOWN: usize = 10;

#[derive(Template)]
#[template(path = "class.html", config = "src/report/html/askama.toml")]
struct Page<'a> {
    title: &'a str,
    overview: String,
    policy: Option<String>,
    max: Points,
    /// What the class would get under each named policy, as far as the runs tell.
    presets: Vec<Alternative>,
    /// The submissions that are not graded, each with the reason.
    not_graded: Vec<(String, String)>,
    bars: Vec<Bar>,
    causes: Vec<Common>,
    /// The path of each test, and its mean score.
    tests: Vec<(String, Points)>,
    rows: Vec<Line>,
    absent: Vec<String>,
}

/// The submissions in one range of scores.
struct Bar {
    range: String,
    submissions: usize,
    /// In percent of the highest bar.
    height: usize,
}

struct Alternative {
    name: &'static str,
    means: String,
    /// The number of graded submissions whose runs do not tell this score.
    unknown: usize,
    spread: Option<Spread>,
}

/// A kind of mistake in the class.
struct Common {
    title: String,
    demand: &'static str,
    /// The most that it costs anybody.
    cost: Cost,
    submissions: usize,
    /// Rows and their names.
    who: Vec<(usize, String)>,
}

struct Line {
    /// The student, or else the submission.
    name: String,
    /// The submission, if that is not the name.
    submission: String,
    feedback: String,
    score: String,
    /// The points that the tests have lost, unless there are none.
    lost: Option<Points>,
    deductions: Vec<String>,
    /// What is unusual.
    notes: String,
    /// The score under each named policy.
    alternatives: [String; Preset::ALL.len()],
    verdicts: Verdicts,
    cells: Vec<Cell>,
    /// Texts and their targets.
    links: Vec<(String, String)>,
}

struct Cell {
    /// The name of its style.
    kind: &'static str,
    score: String,
    runs: String,
}

impl Gradebook<'_> {
    /// Returns the page. Its links lead to the folders of the submissions beside it.
    pub(crate) fn html(&self, title: &str) -> Result<String, askama::Error> {
        let grades = self.grades();
        let tests: Vec<(String, Points)> =
            tests_of(&grades).iter().map(|test| (test.info.path(), test.mean())).collect();
        let page = Page {
            title,
            overview: self.overview().unwrap_or_default(),
            policy: grades.iter().find_map(|grade| grade.policy()).map(ToString::to_string),
            max: grades.iter().map(|grade| grade.max()).max().unwrap_or_default(),
            presets: Preset::ALL.into_iter().map(|preset| Alternative::of(preset, &grades)).collect(),
            not_graded: grades
                .iter()
                .filter_map(|grade| Some((line(&grade.name), rule_name(grade.not_graded()?))))
                .collect(),
            bars: bars(&grades),
            causes: self.common(),
            rows: self.rows.iter().map(|row| Line::of(row, &tests)).collect(),
            absent: self.absent.iter().map(|student| line(student.label())).collect(),
            tests,
        };
        page.render()
    }

    /// Returns the errors that are no consequence of others, the most common first.
    fn common(&self) -> Vec<Common> {
        let mut kinds: BTreeMap<String, (Cost, BTreeSet<usize>)> = BTreeMap::new();
        for (place, row) in self.rows.iter().enumerate() {
            let problems = row.grade.summary.problems();
            for (mistake, cost) in row.grade.mistakes(&problems) {
                let rule = rule_name(&problems[mistake].lead().finding.rule);
                let (most, rows) = kinds.entry(rule).or_insert((cost, BTreeSet::new()));
                *most = cost.or_worse(*most);
                rows.insert(place);
            }
        }
        let common = kinds.into_iter().map(|(rule, (cost, rows))| Common {
            title: names::title(&rule),
            demand: names::demand(&rule),
            cost,
            submissions: rows.len(),
            who: rows.into_iter().take(SHOWN).map(|place| (place, name(&self.rows[place]))).collect(),
        });
        let mut common: Vec<Common> = common.collect();
        common.sort_by_key(|kind| (Reverse(kind.submissions), kind.cost));
        common.truncate(SHOWN);
        common
    }
}

fn name(row: &Row<'_>) -> String {
    Some(row.all(|student| student.label())).filter(|name| !name.is_empty()).unwrap_or_else(|| line(&row.grade.name))
}

impl Alternative {
    fn of(preset: Preset, grades: &[&Grade]) -> Alternative {
        let scores: Vec<Points> = grades.iter().filter_map(|grade| grade.score_under(preset)).collect();
        let unknown = grades.iter().filter(|grade| grade.final_score().is_some()).count() - scores.len();
        Alternative { name: preset.name(), means: preset.means(), unknown, spread: Spread::of(scores) }
    }
}

fn bars(grades: &[&Grade]) -> Vec<Bar> {
    let range = |grade: &&Grade| (grade.final_score()?.0 * RANGES).checked_div(grade.max().0);
    let ranges: Vec<u64> = grades.iter().filter_map(range).collect();
    let number = |range: u64| ranges.iter().filter(|other| **other == range).count();
    let Some(most) = (0..=RANGES).map(number).max().filter(|most| *most > 0) else { return vec![] };
    let bar = |range: u64| {
        let from = range * 100 / RANGES;
        let name = if range == RANGES { "100".to_owned() } else { format!("{from}+") };
        Bar { range: name, submissions: number(range), height: number(range) * 100 / most }
    };
    (0..=RANGES).map(bar).collect()
}

impl Line {
    fn of(row: &Row<'_>, tests: &[(String, Points)]) -> Line {
        let grade = row.grade;
        let cell = |(path, _): &(String, _)| Cell::of(grade, grade.tests().find(|(test, _)| test.test.path() == *path));
        let files = [("details".to_owned(), "grade.md".to_owned())];
        let diagrams = (1..).zip(&row.diagrams).map(|(number, file)| (format!("diagram {number}"), file.clone()));
        let links =
            files.into_iter().chain(diagrams).map(|(text, file)| (text, link(&format!("{}/{file}", grade.name))));
        let state = Some(mark::state_of(grade)).filter(|state| *state != "graded");
        let notes: Vec<&str> = state
            .into_iter()
            .chain(row.is_late.then_some("late"))
            .chain((!grade.remarks.is_empty()).then_some("remarks"))
            .collect();
        let (name, charge) = (name(row), grade.charge());
        let deductions = charge.items.iter().map(|(offence, percent)| format!("\u{2212}{percent} {offence}"));
        let cap = charge.is_capped.then(|| format!("together \u{2212}{}", charge.total));
        Line {
            submission: Some(line(&grade.name)).filter(|submission| *submission != name).unwrap_or_default(),
            name,
            feedback: link(&format!("{}/feedback.html", grade.name)),
            score: mark::or(grade.final_score(), "–"),
            lost: grade
                .final_score()
                .map(|_| Points(grade.max().0 - grade.earned().0))
                .filter(|lost| lost.0 > 0 && grade.build_error.is_none()),
            deductions: deductions.chain(cap).collect(),
            alternatives: Preset::ALL.map(|preset| mark::or(grade.score_under(preset), "–")),
            notes: notes.join(", "),
            verdicts: Verdicts::of(grade, |_| true),
            cells: tests.iter().map(cell).collect(),
            links: links.collect(),
        }
    }
}

impl Cell {
    fn of(grade: &Grade, tested: Option<(&TestSummary, &Mark)>) -> Cell {
        match tested.filter(|(_, mark)| mark.state != State::Open && mark::cell(grade, mark).is_some()) {
            None => Cell { kind: "open", score: "–".to_owned(), runs: String::new() },
            Some((test, mark)) => {
                let kind = mark::kind(test, mark);
                Cell { kind, score: mark.score.to_string(), runs: mark::runs(test, mark) }
            }
        }
    }
}
