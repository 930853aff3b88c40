//! `raftlab grade --write-lab`: writes a lab file in which a teacher changes the points of built-in tests.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::fs::File;
use std::io::{self, Write as _};
use std::path::Path;

use super::super::error::{Exit, Failed};
use super::super::grade_options::{GradeArgs, Iterations};
use super::super::output;
use super::labs::{self, Labs};
use super::plan::ITERATIONS;
use crate::report::quoted;

pub(crate) fn write(args: &GradeArgs, file: &Path) -> Result<Exit, Failed> {
    let (labs, name) = (labs::select(args, &[], &Default::default())?, quoted(&file.to_string_lossy()));
    let text = text(&labs, args);
    File::create_new(file).and_then(|mut new| new.write_all(text.as_bytes())).map_err(|error| match error.kind() {
        io::ErrorKind::AlreadyExists => Failed::usage(format!("{name} already exists; name a new file")),
        _ => Failed::trouble(format!("cannot write {name}: {error}")),
    })?;
    let auto = if args.is_auto() { " -n auto" } else { "" };
    output::say(&format!(
        "wrote {name} with {}. Change its points, and then grade with --lab {name}{auto}",
        labs.titles()
    ));
    Ok(Exit::Passed)
}

fn text(labs: &Labs, args: &GradeArgs) -> String {
    let iterations = match args.iterations {
        Some(Iterations::Fixed(runs)) => format!("iterations = {runs}"),
        _ => format!("# iterations = {ITERATIONS}"),
    };
    let rules =
        args.rules.map(|rules| format!("# The rules that fail a run.\nrules = \"{rules}\"\n")).unwrap_or_default();
    let stated: BTreeMap<&str, f64> =
        args.deduct.iter().map(|(offence, percent)| (offence.key(), percent.number())).collect();
    let stated: Vec<String> = stated.iter().map(|(key, percent)| format!("{key} = {percent}")).collect();
    let deductions = if stated.is_empty() {
        "# deductions = { heartbeat-rate = 5, re-election = 5, safety = 10, races = 5 }".to_owned()
    } else {
        format!("deductions = {{ {} }}", stated.join(", "))
    };
    let cap = args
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
    for part in &labs.lab.parts {
        let _ = writeln!(text, "\n# {}: {}", part.name, part.title);
        for test in &part.tests {
            let _ = writeln!(
                text,
                "\n[[test]]\nname = \"{}\"  # {}\npoints = {}",
                test.info.name,
                test.info.title,
                test.points()
            );
        }
    }
    text
}
