//! Grades raftlab's own reference in the place and the confinement of the class. If it fails there, so would every student.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;
use std::{fs, io};

use super::super::args::GradeArgs;
use super::intake::WorkDir;
use crate::grade::{Class, Grade, GradingListener, SubmissionDir, SubmissionLanguage, grade_with};
use crate::lang::go::IN_GO;
use crate::project::error::CommandError;
use crate::project::student_crate::files::solution as reference_files;
use crate::report::console;
use crate::runner::RunResult;
use crate::support::sandbox::UnenforcedRestriction;
use crate::tester::lab::{Edition, Lab, LabTexts, Policy, PolicyPreset};

const TEST: &str = "basic-agree";

pub(crate) fn run(args: &GradeArgs, class: &Class, language: SubmissionLanguage) -> Result<(), CommandError> {
    if !args.quiet {
        console::say(&format!("checking this machine with the reference in {language:?}"));
    }
    let work = WorkDir::new(&class.out, ".raftlab-self-check")?;
    let problem = match graded(class, language, &work.0) {
        Ok(grade) => problem(&grade),
        Err(error) => Some(error.to_string()),
    };
    problem.map_or(Ok(()), |problem| {
        Err(CommandError::environment(format!(
            "raftlab's own reference in {language:?} fails here, so no submission in this language is graded. Check the limits and the \
             permissions, and that {} has space:\n{problem}",
            class.out.display()
        )))
    })
}

fn graded(class: &Class, language: SubmissionLanguage, work: &Path) -> io::Result<Grade> {
    let path = work.join("hand-in");
    let in_rust = || reference_files().into_iter().filter(|(name, _)| name.starts_with("src/raft/")).collect();
    for (name, text) in if language == SubmissionLanguage::Go { IN_GO.to_vec() } else { in_rust() } {
        let file = path.join(name);
        file.parent().map_or(Ok(()), fs::create_dir_all).and_then(|()| fs::write(&file, text))?;
    }
    let tests = Lab::course(Edition::default()).select(&[TEST.to_owned()], None).map_err(io::Error::other)?;
    let check = Class {
        submissions: vec![SubmissionDir { name: "reference".to_owned(), path, language }],
        library: class.library.clone(),
        go: class.go.clone(),
        labs: LabTexts::default(),
        tests: tests.into_iter().map(|test| (test, 1)).collect(),
        conditions: class.conditions.clone(),
        out: work.to_owned(),
        jobs: 1,
        deadline: None,
        submission_time: None,
        options: vec![],
        launcher: class.launcher.clone(),
        policy: Policy::named(PolicyPreset::Strict),
        hand_ins: BTreeMap::new(),
        is_auto: false,
        members: BTreeMap::new(),
        changes_of_staff: vec![],
        ..*class
    };
    let (mut grades, _) =
        grade_with(&Arc::new(check), &Arc::default(), &mut SilentListener, None).map_err(io::Error::other)?;
    Ok(grades.swap_remove(0))
}

fn problem(grade: &Grade) -> Option<String> {
    let failure =
        grade.summary.tests.iter().flat_map(|test| &test.failures).find_map(|failure| failure.run.outcome.finding());
    let failure = failure
        .map(|finding| format!("{}: {}", finding.rule, grade.summary.terms.sentences(&finding.evidence).join("; ")));
    grade.not_graded().or(grade.build_error.as_deref()).map(str::to_owned).or(failure)
}

/// The grade tells all that matters. The class reports the restrictions that are not enforced.
struct SilentListener;

impl GradingListener for SilentListener {
    fn built(&mut self, _: &str, _: Option<&str>) {}
    fn begins(&mut self, _: u64) {}
    fn run_finished(&mut self, _: &str, _: &RunResult) {}
    fn graded(&mut self, _: &[Grade], _: usize) {}
    fn not_enforced(&mut self, _: &UnenforcedRestriction) {}
    fn trouble(&mut self, _: &str, _: &str) {}
}
