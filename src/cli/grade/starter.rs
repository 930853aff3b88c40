//! `raftlab grade --write-lab`: writes a lab file in which a teacher changes the points of built-in tests.

use std::fmt::Write as _;
use std::fs::File;
use std::io::{self, Write as _};
use std::path::Path;

use super::super::args::GradeArgs;
use super::super::error::{Exit, Failed};
use super::super::output;
use super::labs::{self, Labs};
use super::plan::ITERATIONS;
use crate::report::quoted;

pub(super) fn write(args: &GradeArgs, file: &Path) -> Result<Exit, Failed> {
    let (labs, name) = (labs::select(args, &[], None)?, quoted(&file.to_string_lossy()));
    let text = text(&labs, args.iterations.unwrap_or(ITERATIONS));
    File::create_new(file).and_then(|mut new| new.write_all(text.as_bytes())).map_err(|error| match error.kind() {
        io::ErrorKind::AlreadyExists => Failed::usage(format!("{name} already exists; name a new file")),
        _ => Failed::trouble(format!("cannot write {name}: {error}")),
    })?;
    output::say(&format!("wrote {name} with {}. Change its points, and then grade with --lab {name}", labs.titles()));
    Ok(Exit::Passed)
}

fn text(labs: &Labs, iterations: u64) -> String {
    let mut text = format!(
        r#"# The built-in tests that `raftlab grade --lab FILE` plays. Remove a test to leave it out. Points can have two decimals.

[grading]
# The rules that cost points: "all", "course" for the course's requirements, or "none" for its tests alone.
rules = "{}"
# "all": every run must pass. "share": points in proportion to the runs that pass. "19 of 20": at least this share must pass.
credit = "all"
iterations = {iterations}
"#,
        labs.rules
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
