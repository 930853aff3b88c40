//! Writes the files with grades, for each submission and for the class.
#![expect(clippy::disallowed_types, reason = "files are written at intervals of real time, which no run sees")]

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::time::{Duration, Instant};

use super::super::args::{GradeArgs, LabArgs};
use super::super::error::Failed;
use super::super::report::write_one;
use crate::grade::{Class, Grade, Language, MODULE};
use crate::report::{
    ClassroomContext, ReplayCommand, class_csv, class_json, class_junit, class_markdown, classroom, feedback_markdown,
    grade_junit, grade_markdown, gradescope,
};

/// Minimum time between two updates of the class's files during grading.
const CLASS_INTERVAL: Duration = Duration::from_secs(2);

/// Writes all files of `raftlab grade`.
pub(super) struct Files {
    out: PathBuf,
    /// Names of the submissions that are written in Go.
    in_go: BTreeSet<String>,
    /// Options that select the same labs in another command.
    options: Vec<String>,
    /// Options that select the course's labs, which students have at home.
    options_at_home: Vec<String>,
    /// The path of Gradescope's `results.json`.
    /// Additional options for solutions in Go.
    go_options: Vec<String>,
    gradescope: Option<PathBuf>,
    classroom: Option<(PathBuf, ClassroomContext)>,
    class_written: Option<Instant>,
}

impl Files {
    pub(super) fn new(args: &GradeArgs, class: &Class) -> Result<Files, Failed> {
        for (option, wanted) in [("--gradescope", &args.gradescope), ("--classroom", &args.classroom)] {
            if wanted.is_some() && class.submissions.len() > 1 {
                return Err(Failed::usage(format!(
                    "{option} only works for one submission; in a class, each submission's folder has its own file"
                )));
            }
        }
        let environment = |name: &str| std::env::var(name).ok();
        let classroom = args.classroom.clone().map(|path| {
            let context = ClassroomContext::from_environment(environment);
            context.map(|context| (path, context)).map_err(|error| Failed::usage(format!("--classroom: {error}")))
        });
        Ok(Files {
            out: class.out.clone(),
            in_go: class
                .submissions
                .iter()
                .filter(|one| one.language == Language::Go)
                .map(|one| one.name.clone())
                .collect(),
            go_options: class.go.iter().flat_map(|go| go.options()).collect(),
            options: class.options.clone(),
            options_at_home: LabArgs { labs: vec![], ..args.lab.clone() }.options(),
            gradescope: args.gradescope.clone(),
            classroom: classroom.transpose()?,
            class_written: None,
        })
    }

    /// Returns the command that the submission's author uses to repeat a run. It does not mention the instructor's
    /// lab files, because these reveal what is hidden.
    fn at_home(&self, grade: &Grade) -> ReplayCommand {
        if self.in_go.contains(&grade.name) {
            return ReplayCommand::new("raftlab", &[&self.go_options[..], &self.options_at_home].concat());
        }
        ReplayCommand::new("cargo run --release --", &self.options_at_home)
    }

    /// Returns the command that an instructor uses to repeat a run. It plays what was graded.
    fn here(&self, grade: &Grade) -> ReplayCommand {
        let folder = self.out.join(&grade.name);
        if self.in_go.contains(&grade.name) {
            let solution = ["--go".to_owned(), folder.join("src").display().to_string()];
            return ReplayCommand::of_this_program(&[&solution[..], &self.go_options, &self.options].concat());
        }
        let module = ["--wasm".to_owned(), folder.join("build").join(MODULE).display().to_string()];
        ReplayCommand::of_this_program(&[&module[..], &self.options].concat())
    }

    /// Writes all files of a submission. Returns an error for each file that cannot be written.
    pub(super) fn submission(&self, grade: &Grade) -> Vec<String> {
        let (folder, home, here) = (self.out.join(&grade.name), self.at_home(grade), self.here(grade));
        let results = gradescope(grade, &home);
        let junit = grade_junit(grade, &here).map_err(|error| error.to_string());
        let own = [
            ("results.json", Ok(results.clone())),
            ("junit.xml", junit),
            ("grade.md", Ok(grade_markdown(grade, &here))),
            ("feedback.md", Ok(feedback_markdown(grade, &home))),
        ];
        let own = own.map(|(name, text)| (folder.join(name), text)).into_iter();
        let gradescope = self.gradescope.clone().map(|path| (path, Ok(results)));
        let classroom =
            self.classroom.as_ref().map(|(path, context)| (path.clone(), Ok(classroom(grade, context, &home))));
        all(own.chain(gradescope).chain(classroom))
    }

    /// Writes the files of the class, unless this was done less than `CLASS_INTERVAL` ago.
    pub(super) fn class_now_and_then(&mut self, grades: &[Grade]) -> Vec<String> {
        if self.class_written.is_some_and(|written| written.elapsed() < CLASS_INTERVAL) {
            return vec![];
        }
        self.class_written = Some(Instant::now());
        self.class(grades)
    }

    /// Writes the files of the class. Returns an error for each file that cannot be written.
    pub(super) fn class(&self, grades: &[Grade]) -> Vec<String> {
        let here = |grade: &Grade| self.here(grade);
        let files = [
            ("grades.csv", Ok(class_csv(grades))),
            ("grades.md", Ok(class_markdown(grades))),
            ("grades.json", Ok(class_json(grades, here))),
            ("grades.xml", class_junit(grades, here).map_err(|error| error.to_string())),
        ];
        all(files.map(|(name, text)| (self.out.join(name), text)).into_iter())
    }
}

/// Writes all files. Returns the errors.
fn all(files: impl Iterator<Item = (PathBuf, Result<String, String>)>) -> Vec<String> {
    files.filter_map(|(path, text)| write_one(&path, text).err()).collect()
}
