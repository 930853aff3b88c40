//! Decides what costs points. The command line overrides the lab files, and these override the policy of stored grades.

use super::super::error::Failed;
use super::super::grade_options::GradeArgs;
use crate::lab::{Conditions, FailingRules, Lab, LabTexts, Policy, Statement};

/// Returns the policy for these arguments. `labs` are the files, if any were read, and the tests that are graded.
pub(super) fn stated(
    args: &GradeArgs,
    stored: &Policy,
    labs: Option<(&LabTexts, &Lab, &Conditions)>,
) -> Result<Policy, Failed> {
    let mut policy = stored.clone();
    let own = Statement {
        policy: args.policy,
        rules: args.rules.map(FailingRules),
        deductions: None,
        max_deduction: args.max_deduction,
    };
    if let Some((texts, lab, conditions)) = labs.filter(|(texts, ..)| !texts.is_course()) {
        let files = texts.stated().map_err(Failed::usage)?;
        for test in lab.tests() {
            policy.adopt(test, files.iter().any(|file| file.credited.contains(&test.info.name)), conditions);
        }
        let statements: Vec<(&str, &Statement)> = files.iter().map(|file| (&*file.file, &file.statement)).collect();
        policy.state(&Statement {
            policy: agreed(&statements, &own, "policy", |statement| statement.policy)?,
            rules: agreed(&statements, &own, "rules", |statement| statement.rules)?,
            deductions: agreed(&statements, &own, "deductions", |statement| statement.deductions.clone())?,
            max_deduction: agreed(&statements, &own, "max_deduction", |statement| statement.max_deduction)?,
        });
    } else {
        policy.state(&own);
    }
    for (offence, percent) in &args.deduct {
        policy.deduct(offence.clone(), *percent);
    }
    Ok(policy)
}

/// Returns the value of a key that applies to the whole grade: that of the command line, or the one that all files agree on.
fn agreed<T: PartialEq>(
    files: &[(&str, &Statement)],
    own: &Statement,
    key: &str,
    value: impl Fn(&Statement) -> Option<T>,
) -> Result<Option<T>, Failed> {
    if let Some(value) = value(own) {
        return Ok(Some(value));
    }
    let mut stating = files.iter().filter_map(|(file, statement)| Some((file, value(statement)?)));
    let Some((file, first)) = stating.next() else { return Ok(None) };
    match stating.find(|(_, other)| *other != first) {
        Some((other, _)) => Err(Failed::usage(format!("{file} and {other} have different `{key}`; make them equal"))),
        None => Ok(Some(first)),
    }
}
