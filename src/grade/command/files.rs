//! Writes the files with grades, for each submission and for the class.
#![expect(clippy::disallowed_types, reason = "files are written at intervals of real time, which no run sees")]

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use super::super::args::GradeArgs;
use super::canvas;
use super::changes::GradesBefore;
use super::earlier::EarlierGrades;
use super::intake::UnpackedSubmissions;
use super::labs::GradedLabs;
use crate::analysis::diagnosis::Problem;
use crate::grade::report::{
    ClassroomContext, Gradebook, GradebookRow, classroom, feedback_html, feedback_markdown, grade_junit,
    grade_markdown, gradescope,
};
use crate::grade::{
    ClassDir, Grade, GradeDetails, MODULE, PUBLISHED, RosterIndex, SubmissionDelivery, adopt, check_room,
    check_room_for_reports, diagram_of, earlier_grades, grade_files, shown,
};
use crate::project::dirs::outputs;
use crate::project::error::{CommandError, Exit, wrong};
use crate::project::output::write_one;
use crate::report::ReplayCommand;
use crate::report::console;
use crate::runner::{CampaignManifest, StoreError};
use crate::support::managed_files::ManagedFiles;

/// Minimum time between two updates of the class's files during grading.
const CLASS_INTERVAL: Duration = Duration::from_secs(2);
/// The pause after an update is also this many times as long as the update. The files grow with the class, so with a fixed
/// pause their total cost would grow with the square of the number of submissions.
const PAUSE_PER_UPDATE: u32 = 20;

/// Maximum size of a diagram inside of a page of feedback, in bytes. Gradebooks and mail limit the size of a file.
const EMBEDDED_MAX: u64 = 3 << 20;

/// Writes all files of `raftlab grade`.
pub(crate) struct GradeFileWriter {
    pub(crate) folder: ClassDir,
    /// The grades of earlier commands.
    pub(crate) earlier: Vec<Grade>,
    /// The names of those whose own files are written again.
    outdated: BTreeSet<String>,
    pub(super) details: BTreeMap<String, GradeDetails>,
    /// None if the class does not store its lab files.
    at_home: Option<AtHome>,
    /// The path of Gradescope's `results.json`.
    gradescope: Option<PathBuf>,
    classroom: Option<(PathBuf, ClassroomContext)>,
    next_class_update: Option<Instant>,
    pub(super) changes: GradesBefore,
    roster: RosterIndex,
}

/// What students need to repeat the runs of the public tests.
struct AtHome {
    options_in_rust: Vec<String>,
    options_in_go: Vec<String>,
    /// The lab files, by their paths.
    published: Vec<(String, String)>,
}

impl GradeFileWriter {
    /// Returns the files of grades that are all stored.
    pub(super) fn of_stored(
        folder: ClassDir,
        EarlierGrades { grades, changes, outdated, .. }: EarlierGrades,
    ) -> GradeFileWriter {
        let at_home = GradedLabs::find(&folder.class).map(|labs| {
            let (options_in_rust, published) = labs.at_home(false);
            AtHome { options_in_rust, options_in_go: labs.at_home(true).0, published }
        });
        let mut files = GradeFileWriter {
            roster: folder.class.roster_index(),
            folder,
            earlier: vec![],
            outdated,
            details: BTreeMap::new(),
            at_home,
            gradescope: None,
            classroom: None,
            next_class_update: None,
            changes,
        };
        for (grade, details) in grades {
            files.add_details(grade.name.clone(), details);
            files.earlier.push(grade);
        }
        files
    }

    fn add_details(&mut self, name: String, mut details: GradeDetails) {
        if let Some(AtHome { options_in_rust, options_in_go, .. }) = &self.at_home {
            details.options_at_home.clone_from(if details.is_go { options_in_go } else { options_in_rust });
        }
        self.details.insert(name, details);
    }

    /// Adds the submissions that the command grades, if nothing is in their way.
    pub(super) fn add_hand_ins(&mut self, details: BTreeMap<String, GradeDetails>) -> Result<(), CommandError> {
        for (name, details) in details {
            let folder = self.folder.path.join(&name);
            check_room(&folder, self.folder.class.terms.counted.iter().map(String::as_str)).map_err(wrong)?;
            self.check_room_for_labs(&folder)?;
            self.add_details(name, details);
        }
        Ok(())
    }

    fn check_room_for_labs(&self, folder: &Path) -> Result<(), CommandError> {
        let names = self.at_home.iter().flat_map(|at_home| &at_home.published).map(|(name, _)| name);
        grade_files(folder).check(names).map_err(|error| wrong(StoreError::at(folder, error)))
    }

    /// Adds the files of `--gradescope` and `--classroom`, for a command with so many submissions.
    pub(super) fn add_scores(&mut self, args: &GradeArgs, submissions: usize) -> Result<(), CommandError> {
        for (option, wanted) in [("--gradescope", &args.gradescope), ("--classroom", &args.classroom)] {
            let Some(file) = wanted else { continue };
            if submissions > 1 {
                return Err(CommandError::usage(format!(
                    "{option} only works for one submission; in a class, each submission's directory has its own file"
                )));
            }
            outputs::check_score(file)?;
        }
        self.gradescope.clone_from(&args.gradescope);
        if let Some(file) = &args.classroom {
            let context = ClassroomContext::from_environment(|name| std::env::var(name).ok());
            self.classroom =
                Some((file.clone(), context.map_err(|error| CommandError::usage(format!("--classroom: {error}")))?));
        }
        Ok(())
    }

    /// Checks that nothing is in the way of the stored grades that get new reports.
    pub(super) fn check_room(&self) -> Result<(), CommandError> {
        for name in &self.outdated {
            let folder = self.folder.path.join(name);
            check_room_for_reports(&folder).map_err(wrong)?;
            self.check_room_for_labs(&folder)?;
        }
        Ok(())
    }

    /// Records the terms and who belongs to the class, so that later commands know them if grading is killed.
    pub(crate) fn begin(&mut self, intake: &UnpackedSubmissions) -> Result<(), CommandError> {
        self.folder.class.add(intake.names.clone());
        self.roster = self.folder.class.roster_index();
        // Late work does not turn a slice into the whole class.
        if intake.slice.of() > 1 || intake.names.len() > 1 {
            self.folder.class.slice = (intake.slice.of() > 1).then(|| intake.slice.to_string());
        }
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

    /// Writes all files of a submission.
    pub(crate) fn finish(&mut self, grade: &Grade) -> Vec<String> {
        let mut errors = Vec::new();
        let has_lab_files = !self.folder.class.history.labs().is_empty();
        if has_lab_files && let Some(AtHome { published, .. }) = &self.at_home {
            let own = grade_files(&self.folder.path.join(&grade.name));
            // An earlier file can have a test that is hidden now.
            let is_stale =
                |name: &Path| name.starts_with(PUBLISHED) && !published.iter().any(|(own, _)| name == Path::new(own));
            if let Err(error) = own.remove_if(is_stale) {
                errors.push(StoreError::at(own.dir(), error).to_string());
            }
            errors.extend(write_all_in(&own, published.iter().map(|(name, text)| (name.as_str(), Ok(text.clone())))));
        }
        errors.extend(self.submission(grade));
        errors
    }

    /// Says how the score of a submission has changed, if it has. It does so once.
    pub(crate) fn change_of(&mut self, grade: &Grade) -> Option<String> {
        let mut text = self.changes.take_text(grade, &self.folder.path.join(&grade.name))?;
        // The text already lists the members whose scores differ.
        if !grade.members.is_empty() {
            return Some(text);
        }
        if self.details[&grade.name].origin.students.len() > 1 {
            text += &format!("\n  this is the score of the whole team: {}", self.author(grade));
        }
        let in_canvas =
            canvas::scale(&self.folder.class).filter(|max| *max != grade.max() && !grade.adjustments.is_empty());
        if let (Some(max), Some(score)) = (in_canvas, grade.final_score()) {
            text += &format!("\n  in canvas.csv, that is {} of {max}", score.scaled(grade.max(), max));
        }
        Some(text)
    }

    /// Writes the reports of the stored grades, if their terms have changed, and says which scores have.
    fn rewrite_earlier(&mut self) -> Vec<String> {
        let mut errors = Vec::new();
        for grade in std::mem::take(&mut self.earlier) {
            let folder = self.folder.path.join(&grade.name);
            let at = |error| StoreError::at(&folder, error);
            if !self.outdated.contains(&grade.name) {
                self.earlier.push(grade);
                continue;
            }
            // Without its score, a student who has handed in nothing has no grade.
            let is_withdrawn =
                self.details[&grade.name].delivery == SubmissionDelivery::Absent && !grade.has_set_score();
            if is_withdrawn {
                errors.extend(earlier_grades::withdraw(&folder).err().map(|error| at(error).to_string()));
                self.folder.class.submissions.retain(|name| *name != grade.name);
            } else {
                match adopt(&folder).map_err(at).and_then(|()| grade.save_tests(&folder)) {
                    Ok(()) => errors.extend(self.finish(&grade)),
                    Err(error) => errors.push(error.to_string()),
                }
            }
            self.change_of(&grade).inspect(|text| console::say(text));
            if !is_withdrawn {
                self.earlier.push(grade);
            }
        }
        errors
    }

    /// Returns the name that a submission has on the page of the class.
    fn author(&self, grade: &Grade) -> String {
        let mut row = self.row(grade);
        row.identify(&self.roster);
        row.name()
    }

    /// Writes the files of the class, unless the pause after their last update is still running.
    pub(crate) fn class_now_and_then(&mut self, grades: &[Grade]) -> Vec<String> {
        let began = Instant::now();
        if self.next_class_update.is_some_and(|next| began < next) {
            return vec![];
        }
        let errors = self.class(grades, &mut drop);
        self.next_class_update = Some(Instant::now() + CLASS_INTERVAL.max(began.elapsed() * PAUSE_PER_UPDATE));
        errors
    }

    /// Writes the files of the stored grades and of the class. Returns an error for each that cannot be written.
    pub(crate) fn end(&mut self, grades: &[Grade], warn: &mut dyn FnMut(String)) -> Vec<String> {
        let mut errors = self.rewrite_earlier();
        canvas::note(&self.folder.class).inspect(|text| console::say(text));
        errors.extend(self.class(grades, warn));
        errors.extend(self.folder.save().err().map(|error| error.to_string()));
        errors
    }

    fn class(&self, grades: &[Grade], warn: &mut dyn FnMut(String)) -> Vec<String> {
        let class = &self.folder.class;
        let by_name: BTreeMap<&String, &Grade> =
            self.earlier.iter().chain(grades).map(|grade| (&grade.name, grade)).collect();
        let rows = class.submissions.iter().filter_map(|name| by_name.get(name)).map(|grade| self.row(grade));
        let mut book =
            Gradebook { rows: rows.collect(), absent: vec![], differences: class.terms.runs.differences.clone() };
        let lists = [
            (book.identify(&self.roster), "not in the roster, or not clearly"),
            (
                book.doubled(),
                "these grades belong to the same student, so canvas.csv omits them until you move the outdated grade's directory out of --out",
            ),
        ];
        for (names, what) in lists.into_iter().filter(|(names, _)| !names.is_empty()) {
            warn(format!("{what}: {}", names.join(", ")));
        }
        if class.slice.is_some() {
            book.absent.clear();
        }
        if !book.absent.is_empty() {
            let names = Vec::from_iter(book.absent.iter().map(|student| shown(student.label())));
            warn(format!(
                "no submission, and so no score: {}. If one of them is in a Canvas group, put the name of its submission into \
                 the roster's column `submission`",
                names.join("; ")
            ));
        }
        if let Some(warning) = canvas::warning(class) {
            warn(warning);
        }
        let title = canvas::title(class);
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
            ("canvas.csv", &|| Ok(book.canvas(&title, canvas::scale(class)))),
        ];
        write_all_in(&ClassDir::files(&self.folder.path), files.into_iter().map(|(name, text)| (name, text())))
    }

    fn row<'a>(&self, grade: &'a Grade) -> GradebookRow<'a> {
        let (GradeDetails { origin, .. }, folder) = (&self.details[&grade.name], self.folder.path.join(&grade.name));
        // Earlier releases drew the stored traces.
        let link = |problem: &Problem<'_>| {
            let earlier = problem.lead().result.trace.as_ref().map(|trace| trace.with_extension("html"));
            let page =
                [folder.join(diagram_of(problem.lead()))].into_iter().chain(earlier).find(|page| page.exists())?;
            Some(page.strip_prefix(&folder).ok()?.to_str()?.to_owned())
        };
        let problems = grade.summary.problems();
        GradebookRow {
            grade,
            students: origin.students.clone(),
            is_late: origin.is_late,
            diagrams: grade.bug_costs(&problems).iter().filter_map(|(place, _)| link(&problems[*place])).collect(),
        }
    }

    /// Says where the files are.
    pub(crate) fn summary(&self) -> String {
        format!(
            "grades in {}: grades.html, students.csv, canvas.csv, and a directory for each submission",
            self.folder.path.display()
        )
    }
}

/// Returns the command that the submission's author uses to repeat a run.
pub(super) fn at_home(grade: &Grade, details: &GradeDetails) -> ReplayCommand {
    let version =
        grade.manifest.go_version().into_iter().flat_map(|version| ["--go-version", version].map(str::to_owned));
    let raft = grade.manifest.has_reference_raft().then(|| CampaignManifest::REFERENCE_RAFT.to_owned());
    let options: Vec<String> = version.chain(raft).chain(details.options_at_home.clone()).collect();
    ReplayCommand::new(if details.is_go { "raftlab" } else { "cargo run --release --" }, &options)
}

/// Writes reports to a folder. Returns the errors.
fn write_all_in<'a>(
    own: &ManagedFiles,
    reports: impl IntoIterator<Item = (&'a str, Result<String, String>)>,
) -> Vec<String> {
    let write = |(name, text): (&str, Result<String, String>)| {
        let error = text.and_then(|text| own.write(name, text.as_bytes()).map_err(|error| error.to_string())).err()?;
        Some(format!("cannot write the report {}: {error}", own.dir().join(name).display()))
    };
    reports.into_iter().filter_map(write).collect()
}

/// Writes the files of stored grades, and says who has no score. If the command only `adjusts` one grade, other students
/// without a score are no reason for it to fail.
pub(crate) fn write_all(mut files: GradeFileWriter, adjusts: Option<&str>) -> Result<Exit, CommandError> {
    // The terms come first. If the command is killed, the next one applies them to the remaining grades.
    files.folder.save().map_err(wrong)?;
    let mut errors = files.end(&[], &mut |text| console::warning(&text));
    for grade in files.earlier.iter().filter(|grade| grade.final_score().is_none()) {
        let reason = grade.not_graded().unwrap_or("runs are missing; grade its submission with --resume");
        let text = format!("{} is not graded: {reason}", grade.name);
        match adjusts {
            Some(name) if name != grade.name => console::warning(&text),
            Some(name) if !grade.adjustments.is_empty() => errors.push(format!(
                "{text}\nThe adjustment ({}) is stored, and applies once {name} has a score. To set that score by hand, use \
                 --set-score",
                grade.adjustments
            )),
            _ => errors.push(text),
        }
    }
    errors.iter().for_each(|error| console::error(error));
    console::say(&files.summary());
    Ok(if errors.is_empty() { Exit::Passed } else { Exit::Environment })
}
