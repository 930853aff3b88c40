//! A class as one page that needs no network and no scripts. askama escapes all values.

use askama::Template;

use super::causes::causes;
use super::gradebook::{ABSENT, Gradebook, Row};
use super::tests_of::tests_of;
use crate::fact::about_go;
use crate::grade::{Grade, Mark, State};
use crate::lab::Points;
use crate::report::grades::mark;
use crate::report::grades::verdicts::Verdicts;
use crate::report::plain::{line, rule_name};
use crate::report::{likely, link};
use crate::runner::TestSummary;

/// Number of ranges in the distribution of the scores. Full marks have one more.
const RANGES: u64 = 10;

/// Maximum number of causes, and of the submissions that are named for each.
const SHOWN: usize = 10;

#[derive(Template)]
#[template(path = "class.html", config = "src/report/html/askama.toml")]
struct Page<'a> {
    title: &'a str,
    overview: String,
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

/// A cause of failures in the class.
struct Common {
    rule: String,
    submissions: usize,
    /// The mistake that most of them have probably made.
    usually: String,
    /// Rows and their names.
    who: Vec<(usize, String)>,
}

struct Line {
    name: String,
    student: String,
    score: String,
    /// What is unusual.
    notes: String,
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

    fn common(&self) -> Vec<Common> {
        let common = causes(&self.grades()).into_iter().take(SHOWN).map(|cause| {
            let mistake = |place: &usize| {
                let row = &self.rows[*place];
                let group =
                    row.grade.summary.groups().into_iter().find(|group| rule_name(&group.cause.rule) == cause.rule)?;
                let first = likely(group.shortest.run.outcome.finding()?, &group.shortest.test).into_iter().next()?;
                Some(about_go(row.is_go, || first.title.to_string()))
            };
            let mistakes: Vec<String> = cause.submissions.iter().filter_map(mistake).collect();
            let usually = mistakes.iter().rev().max_by_key(|one| mistakes.iter().filter(|other| other == one).count());
            Common {
                submissions: cause.submissions.len(),
                usually: usually.cloned().unwrap_or_default(),
                who: cause
                    .submissions
                    .iter()
                    .take(SHOWN)
                    .map(|place| (*place, line(&self.rows[*place].grade.name)))
                    .collect(),
                rule: cause.rule,
            }
        });
        common.collect()
    }
}

fn bars(grades: &[&Grade]) -> Vec<Bar> {
    let range = |grade: &&Grade| (grade.final_score()?.0 * RANGES).checked_div(grade.max().0);
    let ranges: Vec<u64> = grades.iter().filter_map(range).collect();
    let number = |range: u64| ranges.iter().filter(|other| **other == range).count();
    let Some(most) = (0..=RANGES).map(number).max().filter(|most| *most > 0) else { return vec![] };
    let bar = |range: u64| {
        let from = range * 100 / RANGES;
        let name = if range == RANGES { "100".to_owned() } else { format!("{from}–{}", from + 100 / RANGES - 1) };
        Bar { range: name, submissions: number(range), height: number(range) * 100 / most }
    };
    (0..=RANGES).map(bar).collect()
}

impl Line {
    fn of(row: &Row<'_>, tests: &[(String, Points)]) -> Line {
        let grade = row.grade;
        let cell = |(path, _): &(String, _)| Cell::of(grade, grade.tests().find(|(test, _)| test.test.path() == *path));
        let files = [("feedback", "feedback.md"), ("details", "grade.md")]
            .map(|(text, file)| (text.to_owned(), file.to_owned()));
        let diagrams =
            row.diagrams.iter().map(|(rule, file)| (format!("diagram of {}", rule_name(rule)), file.clone()));
        let links =
            files.into_iter().chain(diagrams).map(|(text, file)| (text, link(&format!("{}/{file}", grade.name))));
        let state = Some(mark::state_of(grade)).filter(|state| *state != "graded");
        let notes: Vec<&str> = state
            .into_iter()
            .chain(row.is_late.then_some("late"))
            .chain((!grade.remarks.is_empty()).then_some("remarks"))
            .collect();
        Line {
            name: line(&grade.name),
            student: row.all(|student| student.label()),
            score: mark::or(grade.final_score(), "–"),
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
                let kind = match (mark::is_met(test, mark), mark.score.0) {
                    (true, _) => "full",
                    (false, 0) => "none",
                    (false, _) => "some",
                };
                Cell { kind, score: mark.score.to_string(), runs: mark::runs(test, mark) }
            }
        }
    }
}
