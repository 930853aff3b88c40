//! `raftlab grade --write-lab`: writes a lab file in which a teacher changes the points of built-in tests.

use std::fmt::Write as _;
use std::fs::File;
use std::io::{self, Write as _};
use std::path::Path;

use super::super::args::{DEFAULT_OUT, GradeArgs, IterationsOption};
use super::earlier::EarlierGrades;
use super::labs::{GradedLabs, titles};
use super::settings;
use super::settings::{CommandScope, ITERATIONS};
use crate::grade::ClassDir;
use crate::project::error::{CommandError, Exit, wrong};
use crate::report::console;
use crate::report::quoted;
use crate::tester::lab::{Lab, Policy, PolicyClause, SeedSource, Test, UnsafeCode, Visibility};

pub(crate) fn write(args: &GradeArgs, file: &Path) -> Result<Exit, CommandError> {
    let labs = labs(args)?;
    let name = quoted(&file.to_string_lossy());
    let text = text(&labs, args);
    File::create_new(file).and_then(|mut new| new.write_all(text.as_bytes())).map_err(|error| match error.kind() {
        io::ErrorKind::AlreadyExists => CommandError::usage(format!("{name} already exists; name a new file")),
        _ => CommandError::environment(format!("cannot write {name}: {error}")),
    })?;
    let auto = if args.is_auto() { " -n auto" } else { "" };
    console::say(&format!(
        "wrote {name} with {}. Change its points, and then grade with --lab {name}{auto}",
        titles(&labs.lab)
    ));
    Ok(Exit::Passed)
}

/// Returns the tests for the file. Those of the class in `--out` have its terms, so that only edits change them.
fn labs(args: &GradeArgs) -> Result<GradedLabs, CommandError> {
    if !ClassDir::is_one(&args.out) {
        return GradedLabs::to_run(args, &settings::of_new_class(args)?);
    }
    if args.out != Path::new(DEFAULT_OUT) {
        return labs_of_class(args);
    }
    // The default folder can have the class of another lab.
    let new = settings::of_new_class(args)?;
    let is_same = |labs: &GradedLabs| labs.tests.iter().map(|test| &test.info.name).eq(&new.terms.counted);
    labs_of_class(args).ok().filter(is_same).map_or_else(|| GradedLabs::to_run(args, &new), Ok)
}

fn labs_of_class(args: &GradeArgs) -> Result<GradedLabs, CommandError> {
    let mut folder = ClassDir::read(&args.out).map_err(wrong)?;
    EarlierGrades::read(&mut folder)?;
    settings::update(args, &mut folder.class, CommandScope::Regrade, &[], &[])?;
    let is_built_in = |labs: &GradedLabs| labs.tests.iter().all(|test| test.built_in_numbering().is_some());
    GradedLabs::find(&folder.class).filter(is_built_in).ok_or_else(|| {
        let out = args.out.display();
        CommandError::usage(format!(
            "the class in {out} has tests or parts of your own; change the points in your lab file"
        ))
    })
}

fn text(labs: &GradedLabs, args: &GradeArgs) -> String {
    let iterations = match args.iterations {
        Some(IterationsOption::Fixed(runs)) => format!("iterations = {runs}"),
        _ => format!("# iterations = {ITERATIONS}"),
    };
    let policy = labs.policy.statement();
    let rules = policy
        .rules
        .map(|rules| format!("# The rules that fail a run.\nrules = \"{}\"\n", rules.0))
        .unwrap_or_default();
    let stated = policy.deductions.iter().flatten();
    let stated: Vec<String> =
        stated.map(|(offence, percent)| format!("{} = {}", offence.key(), percent.number())).collect();
    let deductions = if stated.is_empty() {
        "# deductions = { heartbeat-rate = 5, re-election = 5, safety = 10, races = 5 }".to_owned()
    } else {
        format!("deductions = {{ {} }}", stated.join(", "))
    };
    let cap = policy
        .max_deduction
        .map_or("# max_deduction = 20".to_owned(), |most| format!("max_deduction = {}", most.number()));
    let mut text = format!(
        r#"# The built-in tests that `raftlab grade --lab FILE` runs. Remove a test to leave it out. Points can have two decimals.

[grading]
# "standard": points in proportion to the runs that pass the course's checks, less 5 % for each of the handout's two limits.
# "tests": the same without deductions. "strict": a test only earns points if no run fails a check or breaks a rule.
policy = "{}"
# Percentages that are deducted once if a rule is broken, or one of a group, and the limit of their sum.
{deductions}
{cap}
{rules}# The number of runs per test. `raftlab grade -n auto` needs far fewer.
{iterations}
"#,
        labs.policy.preset().name()
    );
    write_conditions(&mut text, labs);
    for part in &labs.lab.parts {
        let _ = writeln!(text, "\n# {}: {}", part.name, part.title.replace(char::is_control, " "));
        for test in &part.tests {
            write_test(&mut text, test, labs.course(), &labs.policy);
        }
    }
    text
}

fn write_conditions(text: &mut String, labs: &GradedLabs) {
    if !labs.conditions.dependencies.is_empty() {
        let _ = writeln!(text, "dependencies = {}", toml::Value::from(labs.conditions.dependencies.clone()));
    }
    if labs.conditions.unsafe_code == UnsafeCode::Forbid {
        text.push_str("unsafe_code = \"forbid\"\n");
    }
    if labs.policy.needs_state() {
        text.push_str("inspect = \"required\"\n");
    }
    if labs.tests.iter().any(|test| test.has(crate::tester::scenario::TestVariant::RacesCost)) {
        text.push_str("races = \"fail\"\n");
    }
}

/// Writes the points of a test, and whatever else differs from the course's.
fn write_test(text: &mut String, test: &Test, course: &Lab, policy: &Policy) {
    let name = &test.info.name;
    let usual_title = course.tests().find(|own| own.info.name == *name).map_or("", |own| &own.info.title);
    let _ = writeln!(text, "\n[[test]]\nname = \"{name}\"  # {usual_title}\npoints = {}", test.points);
    if test.info.title != usual_title {
        let _ = writeln!(text, "title = {}", toml::Value::from(test.info.title.clone()));
    }
    let mut grading = Vec::new();
    if let PolicyClause::Credit(_, Some(credit)) = policy.current(&PolicyClause::Credit(name.clone(), None)) {
        grading.push(format!("credit = \"{credit}\""));
    }
    if test.grading.visibility != Visibility::Visible {
        grading.push(format!("visibility = \"{}\"", test.grading.visibility.name()));
    }
    if test.grading.seeds == SeedSource::Secret {
        grading.push("seeds = \"secret\"".to_owned());
    }
    if !grading.is_empty() {
        let _ = writeln!(text, "grading = {{ {} }}", grading.join(", "));
    }
}
