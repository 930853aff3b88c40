//! Shows the progress of grading, and writes the files as it advances.

use std::collections::BTreeSet;

use colored::Colorize as _;

use crate::grade::args::GradeArgs;
use crate::grade::auto::{FIRST_RUNS, MOST_RUNS};
use crate::grade::command::files::GradeFileWriter;
use crate::grade::command::labs::{GradedLabs, titles};
use crate::grade::command::plan::cost_note;
use crate::grade::command::progress::GradingProgress;
use crate::grade::report::SubmissionVerdicts;
use crate::grade::{Class, Grade, GradingListener, GradingState, TestScore};
use crate::report::console;
use crate::report::count;
use crate::runner::{CampaignEnding, RunResult, TestResults};
use crate::support::sandbox::UnenforcedRestriction;
use crate::tester::lab::{Points, Visibility};

/// Maximum number of lines of compiler output that are shown. `build.log` has all of them.
const SAID: usize = 12;

/// Maximum number of tests that are named for lost points.
const LOST: usize = 3;

/// Shows progress and writes files.
pub(super) struct GradingDisplay {
    files: GradeFileWriter,
    /// Counts tests, because the number of runs can depend on their results.
    progress: GradingProgress,
    runs: u64,
    quiet: bool,
    lost_something: bool,
    /// Errors that have been shown. Each is shown once.
    told: BTreeSet<String>,
    /// Submissions whose grades have been shown.
    shown_names: BTreeSet<String>,
    /// Whether hidden tests may be named. Under `--classroom`, students can read the log of the job.
    tells_all: bool,
}

impl GradingDisplay {
    pub(super) fn new(args: &GradeArgs, class: &Class, labs: &GradedLabs, files: GradeFileWriter) -> GradingDisplay {
        let all_tests = (class.submissions.len() * class.tests.len()) as u64;
        let show = GradingDisplay {
            files,
            progress: GradingProgress::new(GradingProgress::wanted_by(args), all_tests, "tests graded"),
            runs: 0,
            quiet: args.quiet,
            lost_something: false,
            told: BTreeSet::new(),
            shown_names: BTreeSet::new(),
            tells_all: args.classroom.is_none(),
        };
        let (submissions, tests) = (count(class.submissions.len() as u64, "submission"), class.tests.len() as u64);
        let runs: u64 = class.tests.iter().map(|(_, often)| *often).fold(0, u64::saturating_add);
        if show.tells_all {
            let max: Points = labs.lab.tests().map(|test| test.points).sum();
            show.say(&format!("grading {} for {max} points", titles(&labs.lab)));
            show.say(&format!("policy: {}", labs.policy));
        }
        if show.files.folder.class.terms.runs.has_reference_raft {
            show.say("the services run on the reference Raft");
        }
        show.say(&format!("{submissions}, {} and {} each", count(tests, "test"), count(runs, "run")));
        if show.files.folder.class.is_auto {
            show.say(&format!("a test gets {MOST_RUNS} runs if some of its first {FIRST_RUNS} pass and some fail"));
        }
        if let Some(note) = cost_note(args, class) {
            show.say(&note);
        }
        show
    }

    fn say(&self, text: &str) {
        if !self.quiet {
            self.progress.bar.suspend(|| console::say(text));
        }
    }

    fn tell(&mut self, errors: Vec<String>) {
        self.lost_something |= !errors.is_empty();
        for error in errors {
            // Only compare the first part. The reason can vary, for instance if it contains a random file name.
            let what = error.split(": ").next().unwrap_or_default().to_owned();
            if self.told.insert(what) {
                self.progress.bar.suspend(|| console::error(&error));
            }
        }
    }

    /// Returns whether something could not be written or played.
    pub(super) fn lost_something(&self) -> bool {
        self.lost_something
    }

    /// Ends the display: writes all files, and says where they are.
    pub(super) fn end(&mut self, grades: &[Grade], ending: CampaignEnding) {
        self.progress.bar.finish_and_clear();
        grades.iter().for_each(|grade| self.show(grade));
        let errors = self.files.end(grades, &mut |text| console::warning(&text));
        self.tell(errors);
        match ending {
            CampaignEnding::Interrupted => console::say("interrupted: --resume continues"),
            CampaignEnding::TimeBudget => {
                console::say("the time budget is used up: grades are based on the runs so far")
            }
            _ => {}
        }
        console::say(&self.files.summary());
    }

    /// Shows a grade, and how it differs from the stored one. It does so once.
    fn show(&mut self, grade: &Grade) {
        if self.shown_names.insert(grade.name.clone()) {
            let lines = [Some(self.line(grade)), self.files.change_of(grade)];
            self.progress.bar.suspend(|| lines.iter().flatten().for_each(|line| console::say(line)));
        }
    }

    /// Formats a grade, such as `alice  35 of 40  2C/figure8 0 of 5; 2 remarks`.
    fn line(&self, grade: &Grade) -> String {
        if let Some(reason) = grade.why_no_score() {
            return format!(
                "{}  {}: {}",
                grade.name,
                "not graded".yellow(),
                reason.lines().next().unwrap_or_default().trim_end_matches(':')
            );
        }
        let is_told = |mark: &TestScore| self.tells_all || mark.grading.visibility == Visibility::Visible;
        let tests = || grade.tests().filter(|(_, mark)| is_told(mark));
        let lost = || tests().filter(|(_, mark)| mark.state != GradingState::Open && !mark.is_full());
        let told =
            |(test, mark): (&TestResults, &TestScore)| format!("{} {} of {}", test.test.path(), mark.score, mark.max);
        let mut detail: Vec<String> = lost().take(LOST).map(told).collect();
        let more = lost().skip(LOST).count() as u64;
        detail.extend((more > 0).then(|| format!("points lost in {more} more")));
        let charge = grade.charge_in(is_told);
        detail.extend(charge.items.iter().map(|(offence, percent)| format!("less {percent} for {offence}")));
        detail.extend(charge.is_capped.then(|| format!("together at most {}", charge.total)));
        if grade.build_error.is_some() {
            detail = vec!["is not built".red().to_string()];
        }
        let open = tests().filter(|(_, mark)| mark.state == GradingState::Open).count() as u64;
        detail.extend((open > 0).then(|| format!("{} not graded yet", count(open, "test"))));
        let remarks = grade.remarks.len() as u64;
        detail.extend((remarks > 0).then(|| count(remarks, "remark")));
        detail.extend(SubmissionVerdicts::of(grade, is_told).text());
        let [earned, max] = [|mark: &TestScore| mark.score, |mark: &TestScore| mark.max]
            .map(|points| tests().map(|(_, mark)| points(mark)).sum::<Points>());
        let score = grade.adjustments.applied_to(charge.applied_to(earned), max);
        detail.splice(0..0, grade.adjustments.iter().map(|adjustment| adjustment.change.to_string()));
        format!("{}  {score} of {max}  {}", grade.name, detail.join("; ")).trim_end().to_owned()
    }
}

impl GradingListener for GradingDisplay {
    fn built(&mut self, name: &str, error: Option<&str>) {
        let Some(error) = error else { return };
        let lines: Vec<&str> = error.lines().filter(|line| !line.trim().is_empty()).take(SAID).collect();
        self.say(&format!("{name} {}\n    {}", "is not built".red(), lines.join("\n    ")));
    }

    fn begins(&mut self, _runs: u64) {}

    fn run_finished(&mut self, _name: &str, _result: &RunResult) {
        self.runs += 1;
        self.progress.bar.set_message(format!("tests graded, {}", count(self.runs, "run")));
        self.progress.tick();
    }

    fn graded(&mut self, grades: &[Grade], place: usize) {
        let grade = &grades[place];
        let graded = grades.iter().flat_map(|grade| &grade.marks).filter(|mark| mark.is_final()).count();
        self.progress.bar.set_position(graded as u64);
        let mut errors = self.files.submission(grade);
        errors.extend(self.files.class_now_and_then(grades));
        self.tell(errors);
        if grade.is_final() {
            self.show(grade);
        }
    }

    fn finished(&mut self, grades: &[Grade], place: usize) {
        let mut errors = self.files.finish(&grades[place]);
        errors.extend(self.files.class_now_and_then(grades));
        self.tell(errors);
    }

    fn not_enforced(&mut self, gap: &UnenforcedRestriction) {
        self.progress.bar.suspend(|| console::warning(&gap.to_string()));
    }

    fn trouble(&mut self, name: &str, text: &str) {
        let lines: Vec<&str> = text.lines().take(SAID).collect();
        self.tell(vec![format!("{name} cannot be graded: {}", lines.join("\n    "))]);
    }

    fn tick(&mut self) {
        self.progress.tick();
    }
}
