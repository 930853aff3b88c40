//! One value of a class that a command can change without new runs.

use serde::{Deserialize, Serialize};

use crate::grade::roster::Roster;
use crate::lab::{Clause, Points, Visibility};

/// The first of two fields is the name of a test.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Decision {
    /// The names of the tests that count.
    Tests(Vec<String>),
    Points(String, Points),
    Title(String, String),
    Visibility(String, Visibility),
    Policy(Clause),
    Roster(Roster),
    Assignment(Option<String>),
    CanvasPoints(Option<Points>),
}

impl Decision {
    /// Returns whether one would replace the other.
    pub(crate) fn has_subject_of(&self, other: &Decision) -> bool {
        use std::mem::discriminant;
        let is_same_kind = match (self, other) {
            (Decision::Policy(Clause::Deduction(own, _)), Decision::Policy(Clause::Deduction(other, _))) => {
                own == other
            }
            (Decision::Policy(own), Decision::Policy(other)) => discriminant(own) == discriminant(other),
            _ => discriminant(self) == discriminant(other),
        };
        is_same_kind && self.test() == other.test()
    }

    /// Returns the name of the only test that it is about.
    pub(crate) fn test(&self) -> Option<&str> {
        match self {
            Decision::Points(test, _)
            | Decision::Title(test, _)
            | Decision::Visibility(test, _)
            | Decision::Policy(Clause::Credit(test, _) | Clause::RacesFail(test, _)) => Some(test),
            _ => None,
        }
    }

    /// Returns whether it changes grades, and not only the gradebook.
    pub(crate) fn affects_grades(&self) -> bool {
        !matches!(self, Decision::Roster(_) | Decision::Assignment(_) | Decision::CanvasPoints(_))
    }

    /// Describes it beside another value, such as `the points of count: 7 instead of 5`.
    pub(crate) fn instead_of(&self, other: &Decision) -> String {
        let (subject, value) = self.words();
        let (_, other_value) = other.words();
        if value == other_value {
            return format!("{subject}: {value}, with other details");
        }
        format!("{subject}: {value} instead of {other_value}")
    }

    /// Returns its subject and its value.
    fn words(&self) -> (String, String) {
        match self {
            Decision::Tests(names) => ("the tests".to_owned(), format!("[{}]", names.join(", "))),
            Decision::Points(test, points) => (format!("the points of {test}"), points.to_string()),
            Decision::Title(test, title) => (format!("the title of {test}"), format!("{title:?}")),
            Decision::Visibility(test, when) => (format!("the visibility of {test}"), when.name().to_owned()),
            Decision::Policy(clause) => words_of_clause(clause),
            Decision::Roster(roster) => ("the roster".to_owned(), format!("a list of {}", roster.students.len())),
            Decision::Assignment(name) => ("the assignment".to_owned(), or_default(name.as_ref())),
            Decision::CanvasPoints(max) => ("the maximum in canvas.csv".to_owned(), or_default(*max)),
        }
    }
}

fn words_of_clause(clause: &Clause) -> (String, String) {
    match clause {
        Clause::Preset(preset) => ("the policy".to_owned(), preset.name().to_owned()),
        Clause::Rules(rules) => ("the rules that fail a run".to_owned(), or_default(rules.map(|rules| rules.0))),
        Clause::Deduction(offence, percent) => (format!("the deduction for {offence}"), or_default(*percent)),
        Clause::MaxDeduction(most) => ("the limit of the deductions".to_owned(), or_default(*most)),
        Clause::Credit(test, credit) => (format!("the credit of {test}"), or_default(*credit)),
        Clause::RacesFail(test, true) => (format!("`races` in {test}"), "fail".to_owned()),
        Clause::RacesFail(test, false) => (format!("`races` in {test}"), "report".to_owned()),
        Clause::NeedsState(true) => ("`inspect`".to_owned(), "required".to_owned()),
        Clause::NeedsState(false) => ("`inspect`".to_owned(), "optional".to_owned()),
    }
}

fn or_default(value: Option<impl ToString>) -> String {
    value.map_or_else(|| "the default".to_owned(), |value| value.to_string())
}
