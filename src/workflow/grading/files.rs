//! Writes the files with grades, for each submission and for the class.
#![expect(clippy::disallowed_types, reason = "files are written at intervals of real time, which no run sees")]

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use super::super::error::wrong;
use super::super::error::{Exit, Failed};
use super::super::folders::outputs;
use super::super::grade_options::GradeArgs;
use super::super::output;
use super::super::output::write_one;
use super::changes::Changes;
use super::earlier::Earlier;
use super::intake::Intake;
use super::labs::Labs;
use super::student;
use crate::diagnosis::Problem;
use crate::grade::internal::{
    ClassFolder, Details, Grade, Language, MODULE, adopt, check_room, check_room_for_reports, diagram_of, grade_files,
};
use crate::owned::OwnFiles;
use crate::report::internal::{
    ClassroomContext, Gradebook, ReplayCommand, Row, classroom, feedback_html, feedback_markdown, grade_junit,
    grade_markdown, gradescope,
};
use crate::runner::StoreError;
use crate::runner::{MANIFEST, Manifest};

/// Minimum time between two updates of the class's files during grading.
const CLASS_INTERVAL: Duration = Duration::from_secs(2);

/// Maximum size of a diagram inside of a page of feedback, in bytes. Gradebooks and mail limit the size of a file.
const EMBEDDED_MAX: u64 = 3 << 20;

/// Writes all files of `raftlab grade`.
pub(crate) struct Files {
    folder: ClassFolder,
    /// The grades of earlier commands.
    pub(crate) earlier: Vec<Grade>,
    /// Whether their own files are written again.
    rewrites_earlier: bool,
    pub(super) details: BTreeMap<String, Details>,
    /// The lab files that the students of this command need to repeat a run, by their paths.
    published: Vec<(String, String)>,
    /// The path of Gradescope's `results.json`.
    gradescope: Option<PathBuf>,
    classroom: Option<(PathBuf, ClassroomContext)>,
    class_written: Option<Instant>,
    changes: Changes,
}

impl Files {
    /// Returns the files of grades that are all stored.
    pub(super) fn of_stored(folder: ClassFolder, Earlier { grades, changes, .. }: Earlier) -> Files {
        let (earlier, details): (Vec<Grade>, Vec<Details>) = grades.into_iter().unzip();
        let details = earlier.iter().map(|grade| grade.name.clone()).zip(details).collect();
        Files {
            folder,
            earlier,
            rewrites_earlier: true,
            details,
            published: vec![],
            gradescope: None,
            classroom: None,
            class_written: None,
            changes,
        }
    }

    /// Returns the files of a grading, if nothing is in their way.
    pub(crate) fn of_class(
        args: &GradeArgs,
        folder: ClassFolder,
        labs: &Labs,
        intake: &Intake,
        earlier: Earlier,
    ) -> Result<Files, Failed> {
        if let Some(request) = &intake.adjustment {
            student::check_range(request, labs.lab.tests().map(|test| test.points()).sum())?;
        }
        let [(in_rust, published), (in_go, _)] = [false, true].map(|is_go| labs.at_home(is_go));
        let mut files = Files { rewrites_earlier: earlier.is_rescored, published, ..Files::of_stored(folder, earlier) };
        files.add_scores(args, intake.names.len())?;
        files.check_room()?;
        for (upload, hand_in) in &intake.hand_ins {
            let folder = files.folder.path.join(&upload.name);
            check_room(&folder, labs.lab.tests().map(|test| &*test.info.name)).map_err(wrong)?;
            let published = grade_files(&folder).check(files.published.iter().map(|(name, _)| name));
            published.map_err(|error| wrong(StoreError::at(&folder, error)))?;
            let is_go = hand_in.content.language() == Some(Language::Go);
            let options_at_home = if is_go { &in_go } else { &in_rust }.clone();
            let conditions = Some((&labs.conditions).into());
            let details = Details { is_go, origin: upload.origin.clone(), options_at_home, conditions };
            files.details.insert(upload.name.clone(), details);
        }
        Ok(files)
    }

    /// Adds the files of `--gradescope` and `--classroom`, for a command with so many submissions.
    pub(super) fn add_scores(&mut self, args: &GradeArgs, submissions: usize) -> Result<(), Failed> {
        for (option, wanted) in [("--gradescope", &args.gradescope), ("--classroom", &args.classroom)] {
            let Some(file) = wanted else { continue };
            if submissions > 1 {
                return Err(Failed::usage(format!(
                    "{option} only works for one submission; in a class, each submission's folder has its own file"
                )));
            }
            outputs::check_score(file)?;
        }
        self.gradescope.clone_from(&args.gradescope);
        if let Some(file) = &args.classroom {
            let context = ClassroomContext::from_environment(|name| std::env::var(name).ok());
            self.classroom =
                Some((file.clone(), context.map_err(|error| Failed::usage(format!("--classroom: {error}")))?));
        }
        Ok(())
    }

    /// Checks that nothing is in the way of the stored grades that get new reports.
    pub(super) fn check_room(&self) -> Result<(), Failed> {
        let mut rewritten = self.earlier.iter().filter(|_| self.rewrites_earlier);
        rewritten.try_for_each(|grade| check_room_for_reports(&self.folder.path.join(&grade.name))).map_err(wrong)
    }

    /// Records who belongs to the class, so that a merge notices if grading is killed.
    pub(crate) fn begin(&mut self, intake: &Intake) -> Result<(), Failed> {
        self.folder.class.add(intake.names.clone());
        self.folder.class.slice = (intake.slice.of() > 1).then(|| intake.slice.to_string());
        self.folder.save().map_err(wrong)
    }

    /// Returns the command that an instructor uses to repeat a run. It plays what was graded.
    fn here(&self, grade: &Grade) -> ReplayCommand {
        let folder = self.folder.path.join(&grade.name);
        let (option, path) = if self.details[&grade.name].is_go {
            ("--go", folder.join("src"))
        } else {
            ("--wasm", folder.join("build").join(MODULE))
        };
        ReplayCommand::of_this_program(
            &[&[option.to_owned(), path.display().to_string()][..], &grade.manifest.options].concat(),
        )
    }

    /// Writes the reports about a submission. Returns an error for each file that cannot be written.
    pub(crate) fn submission(&mut self, grade: &Grade) -> Vec<String> {
        let folder = self.folder.path.join(&grade.name);
        if let Err(error) = adopt(&folder).and_then(|()| self.changes.keep(grade, &folder)) {
            return vec![format!("cannot keep the earlier grade in {}, so it stays: {error}", folder.display())];
        }
        let details = &self.details[&grade.name];
        let (home, here) = (at_home(grade, details), self.here(grade));
        let diagram = |path: &Path| {
            let file = folder.join(path);
            file.metadata().ok().filter(|found| found.len() <= EMBEDDED_MAX).and_then(|_| fs::read_to_string(file).ok())
        };
        let results = gradescope(grade, &home);
        let own = [
            ("results.json", Ok(results.clone())),
            ("junit.xml", grade_junit(grade, &here).map_err(|error| error.to_string())),
            ("grade.md", Ok(grade_markdown(grade, &here))),
            ("feedback.md", Ok(feedback_markdown(grade, &home))),
            (
                "feedback.html",
                feedback_html(grade, self.author(grade), &home, diagram).map_err(|error| error.to_string()),
            ),
        ];
        let mut errors = write_all_in(&grade_files(&folder), own);
        let gradescope = self.gradescope.as_ref().map(|path| (path, results));
        // This format cannot say that there is no score.
        let result = self.classroom.as_ref().filter(|_| grade.why_no_score().is_none());
        let result = result.map(|(path, context)| (path, classroom(grade, context, &home)));
        errors.extend(gradescope.into_iter().chain(result).filter_map(|(path, text)| write_one(path, Ok(text)).err()));
        // The marks come last. If the command is killed before, the next one still sees that the reports are out of date.
        errors.extend(grade.save(details, &folder).err().map(|error| error.to_string()));
        errors
    }

    /// Writes all files of a submission that this command has graded.
    pub(crate) fn finish(&mut self, grade: &Grade) -> Vec<String> {
        let mut errors = self.submission(grade);
        let published = self.published.iter().map(|(name, text)| (name.as_str(), Ok(text.clone())));
        errors.extend(write_all_in(&grade_files(&self.folder.path.join(&grade.name)), published));
        errors
    }

    /// Says how the score of a submission has changed, if it has. It does so once.
    pub(crate) fn change_of(&mut self, grade: &Grade) -> Option<String> {
        self.changes.take_text(grade, &self.folder.path.join(&grade.name))
    }

    /// Writes the reports of the stored grades, if their terms have changed, and says which scores have.
    fn rewrite_earlier(&mut self) -> Vec<String> {
        let (earlier, mut errors) = (std::mem::take(&mut self.earlier), Vec::new());
        for grade in &earlier {
            let folder = self.folder.path.join(&grade.name);
            if self.rewrites_earlier && folder.join(MANIFEST).exists() {
                errors.extend(self.submission(grade));
                errors.extend(grade.save_titles(&folder).err().map(|error| error.to_string()));
                self.change_of(grade).inspect(|text| output::say(text));
            }
        }
        self.earlier = earlier;
        errors
    }

    /// Returns the name that a submission has on the page of the class.
    fn author(&self, grade: &Grade) -> String {
        let mut book = Gradebook { rows: vec![self.row(grade)], absent: vec![] };
        book.identify(&self.folder.class.roster);
        book.rows[0].name()
    }

    /// Writes the files of the class, unless this was done less than `CLASS_INTERVAL` ago.
    pub(crate) fn class_now_and_then(&mut self, grades: &[Grade]) -> Vec<String> {
        if self.class_written.is_some_and(|written| written.elapsed() < CLASS_INTERVAL) {
            return vec![];
        }
        let errors = self.class(grades, &mut drop);
        self.class_written = Some(Instant::now());
        errors
    }

    /// Writes the files of the stored grades and of the class. Returns an error for each that cannot be written.
    pub(crate) fn end(&mut self, grades: &[Grade], warn: &mut dyn FnMut(String)) -> Vec<String> {
        let mut errors = self.rewrite_earlier();
        errors.extend(self.class(grades, warn));
        errors.extend(self.folder.save().err().map(|error| error.to_string()));
        errors
    }

    fn class(&self, grades: &[Grade], warn: &mut dyn FnMut(String)) -> Vec<String> {
        let class = &self.folder.class;
        let by_name: BTreeMap<&String, &Grade> =
            self.earlier.iter().chain(grades).map(|grade| (&grade.name, grade)).collect();
        let rows = class.submissions.iter().filter_map(|name| by_name.get(name)).map(|grade| self.row(grade));
        let mut book = Gradebook { rows: rows.collect(), absent: vec![] };
        let lists = [
            (book.identify(&class.roster), "not in the roster, or not clearly"),
            (book.doubled(), "of the same student, so not in canvas.csv"),
        ];
        for (names, what) in lists.into_iter().filter(|(names, _)| !names.is_empty()) {
            warn(format!("{what}: {}", names.join(", ")));
        }
        if class.slice.is_some() {
            book.absent.clear();
        }
        let mut parts: Vec<&str> =
            book.rows.iter().take(1).flat_map(|row| &row.grade.manifest.tests).map(|test| &*test.info.part).collect();
        parts.dedup();
        let title = class.assignment.clone().unwrap_or_else(|| format!("Lab {}", parts.join(" ")));
        let here = |grade: &Grade| self.here(grade);
        // Only one text is in memory at a time.
        type Text<'a> = &'a dyn Fn() -> Result<String, String>;
        let files: [(&str, Text<'_>); 7] = [
            ("grades.csv", &|| Ok(book.csv())),
            ("students.csv", &|| Ok(book.students_csv())),
            ("grades.md", &|| Ok(book.markdown())),
            ("grades.json", &|| Ok(book.json(here))),
            ("grades.xml", &|| book.junit(here).map_err(|error| error.to_string())),
            ("grades.html", &|| book.html(&title).map_err(|error| error.to_string())),
            ("canvas.csv", &|| Ok(book.canvas(&title))),
        ];
        write_all_in(&ClassFolder::files(&self.folder.path), files.into_iter().map(|(name, text)| (name, text())))
    }

    fn row<'a>(&self, grade: &'a Grade) -> Row<'a> {
        let (Details { origin, .. }, folder) = (&self.details[&grade.name], self.folder.path.join(&grade.name));
        // Earlier releases drew the stored traces.
        let link = |problem: &Problem<'_>| {
            let earlier = problem.lead().result.trace.as_ref().map(|trace| trace.with_extension("html"));
            let page =
                [folder.join(diagram_of(problem.lead()))].into_iter().chain(earlier).find(|page| page.exists())?;
            Some(page.strip_prefix(&folder).ok()?.to_str()?.to_owned())
        };
        let problems = grade.summary.problems();
        Row {
            grade,
            students: origin.students.clone(),
            is_late: origin.is_late,
            diagrams: grade.mistakes(&problems).iter().filter_map(|(place, _)| link(&problems[*place])).collect(),
        }
    }

    /// Says where the files are.
    pub(crate) fn summary(&self) -> String {
        format!(
            "grades in {}: grades.html, students.csv, canvas.csv, and a folder for each submission",
            self.folder.path.display()
        )
    }
}

/// Returns the command that the submission's author uses to repeat a run.
pub(super) fn at_home(grade: &Grade, details: &Details) -> ReplayCommand {
    let version =
        grade.manifest.go_version().into_iter().flat_map(|version| ["--go-version", version].map(str::to_owned));
    let raft = grade.manifest.has_reference_raft().then(|| Manifest::REFERENCE_RAFT.to_owned());
    let options: Vec<String> = version.chain(raft).chain(details.options_at_home.clone()).collect();
    ReplayCommand::new(if details.is_go { "raftlab" } else { "cargo run --release --" }, &options)
}

/// Writes reports to a folder. Returns the errors.
fn write_all_in<'a>(
    own: &OwnFiles,
    reports: impl IntoIterator<Item = (&'a str, Result<String, String>)>,
) -> Vec<String> {
    let write = |(name, text): (&str, Result<String, String>)| {
        let error = text.and_then(|text| own.write(name, text.as_bytes()).map_err(|error| error.to_string())).err()?;
        Some(format!("cannot write the report {}: {error}", own.folder().join(name).display()))
    };
    reports.into_iter().filter_map(write).collect()
}

/// Writes the files of stored grades, and says who has no score.
pub(crate) fn write_all(mut files: Files) -> Result<Exit, Failed> {
    let mut errors = files.end(&[], &mut |text| output::warning(&text));
    for grade in files.earlier.iter().filter(|grade| grade.final_score().is_none()) {
        let reason = grade.not_graded().unwrap_or("runs are missing; grade its hand-in with --resume");
        errors.push(format!("{} is not graded: {reason}", grade.name));
    }
    errors.iter().for_each(|error| output::error(error));
    output::say(&files.summary());
    Ok(if errors.is_empty() { Exit::Passed } else { Exit::Trouble })
}
