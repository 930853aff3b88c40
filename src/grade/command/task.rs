//! Processes that compile or play a submission. `raftlab grade` starts them and confines them.

use std::path::{Path, PathBuf};
use std::process::ExitCode;

use crate::grade::{
    GoBuildJob, GraderConnection, GraderTask, MODULE, SubmissionLanguage, added_files, named, own_files, write_remarks,
};
use crate::lang::go::{
    CourseErrors, CourseTester, GoError, GoSolution, Programs, compile_lab, is_compiled, is_confirmed, load_lab,
};
use crate::lang::rust::wasm;
use crate::lang::source::{Listing, RustPackage};
use crate::project::error::{CommandError, Exit};
use crate::report::console;
use crate::tester::cluster::{Implementation, LabKind, TesterSettings};
use crate::tester::lab::{Lab, SkeletonDifferences};

/// Performs the task in the submission's folder, which is the current folder.
pub(crate) fn run(task: GraderTask) -> ExitCode {
    let done = match task {
        GraderTask::CompileGo => compile(),
        GraderTask::Prepare(language) => load(language, None).map(|_| ExitCode::SUCCESS),
        GraderTask::Play(language) => play(language),
    };
    done.unwrap_or_else(|failed| {
        console::error(&failed.message);
        if failed.exit == Exit::Environment { Exit::Environment } else { Exit::Failed }.into()
    })
}

fn solution() -> Result<GoSolution, CommandError> {
    // `find` also searches the folders around `src`, which do not belong to the submission.
    let solution = GoSolution::find(Path::new("src")).filter(|solution| solution.location().starts_with("src"));
    // A library has none of the course's budgets, and the rules believe its adapter.
    if solution.as_ref().is_some_and(GoSolution::has_adapter) {
        return Err(CommandError::usage(
            "it has a library's `adapter.go` or TinyKV's `rawnode.go`, which raftlab does not grade",
        ));
    }
    let solution = solution.ok_or_else(|| CommandError::usage("there is no Raft package beside `labrpc`"))?;
    if GoBuildJob::wants_reference_raft() {
        solution.on_reference_raft().map_err(CommandError::usage)
    } else {
        Ok(solution)
    }
}

fn out() -> Result<PathBuf, CommandError> {
    std::path::absolute("build").map_err(CommandError::environment)
}

/// Returns the errors with which `go test` would refuse a part. Fails if there is an error that justifies no zero.
fn proven_error(solution: &GoSolution, errors: &CourseErrors) -> Result<Option<String>, CommandError> {
    let lines = Vec::from_iter(errors.sentences().into_iter().map(|(place, sentence)| format!("{place}: {sentence}")));
    if lines.is_empty() {
        return Ok(None);
    }
    let own = own_files(Path::new(".")).map_err(CommandError::environment)?;
    let is_own = |(place, _): &(String, String)| {
        let file = Path::new(place.rsplit_once(':').map_or(place.as_str(), |(file, _)| file));
        own.iter().any(|own| own.ends_with(file))
    };
    if errors.of_vet.iter().any(is_own) {
        return Ok(Some(lines.join("\n")));
    }
    // Some tests can pass despite a shared variable, and only the course's tester can tell which.
    let command = solution.course_command(&solution.started());
    Err(CommandError::environment(format!(
        "raftlab's runs would not show this error, so grade it with `{command}`:\n{}",
        lines.join("\n")
    )))
}

/// A service that does not compile only loses its own tests, unless there is nothing else to play. Ends with [`Exit::Failed`]
/// only if the errors are proven.
fn compile() -> Result<ExitCode, CommandError> {
    let (solution, out) = (solution().map_err(|failed| CommandError::environment(failed.message))?, out()?);
    let added = added_files(Path::new(".")).map_err(CommandError::environment)?;
    let (mut errors, mut remarks, mut has_program) = (Vec::new(), Vec::new(), false);
    for part in solution.started().into_iter().filter(|part| GoBuildJob::needs(*part)) {
        let error = match compile_lab(&solution, part, &out, Some(&added)) {
            Ok((own, of_course)) => {
                remarks.extend(own);
                remarks.extend(own_tester(&solution, part));
                match proven_error(&solution, &of_course)? {
                    Some(error) => errors.push(error),
                    None => has_program = true,
                }
                continue;
            }
            Err(GoError::Compile(error)) => error,
            Err(trouble) => return Err(CommandError::environment(trouble)),
        };
        let own = own_files(Path::new(".")).map_err(CommandError::environment)?;
        if !is_confirmed(&error, &solution, part, &out, |file| own.contains(file)).map_err(CommandError::environment)? {
            let text = "raftlab cannot compile it, but has no proof of an error in the student's own files:";
            return Err(CommandError::environment(format!("{text}\n{error}")));
        }
        errors.push(GoError::Compile(error).to_string());
        if part == LabKind::Raft {
            has_program = false;
            break;
        }
    }
    write_remarks(Path::new("."), &remarks).map_err(CommandError::environment)?;
    errors.dedup();
    errors.iter().for_each(|error| console::error(error));
    Ok(if has_program || errors.is_empty() { Exit::Passed } else { Exit::Failed }.into())
}

/// Returns a remark if a submission has other tests of a lab than MIT and the skeleton, or another tester. Without `--skeleton`,
/// only this shows a change that the course has made.
fn own_tester(solution: &GoSolution, part: LabKind) -> Option<String> {
    let mut names = changed_tests(solution, part);
    names.retain(|name| !GoBuildJob::is_changed_by_staff(name));
    (!names.is_empty()).then(|| {
        format!("has tests or a tester that raftlab does not run, because they are not MIT's: {}", named(&names))
    })
}

/// Returns the names of the tests and of the tester's functions that are not MIT's.
pub(super) fn changed_tests(solution: &GoSolution, part: LabKind) -> Vec<String> {
    let course = Lab::built_in(solution.numbering(), solution.surroundings());
    let tests: Vec<_> = course.tests().filter(|test| test.lab() == part).cloned().collect();
    let SkeletonDifferences { tests_not_run, changed_tests, changed_tester, .. } =
        solution.differences(&tests, |_| true);
    [tests_not_run, changed_tests, changed_tester].concat()
}

/// A submission that is ready to play. It holds all that needs its files, because the process cannot read them later.
struct LoadedSubmission {
    implementation: Implementation,
    /// The tester of a solution in Go.
    tester: Option<CourseTester>,
    listing: Listing,
}

fn load(language: SubmissionLanguage, of_staff: Option<TesterSettings>) -> Result<LoadedSubmission, CommandError> {
    let out = out()?;
    if language == SubmissionLanguage::Rust {
        let listing = Listing::of_rust(Path::new("."), RustPackage::in_dir(Path::new(".")).sources());
        let implementation = wasm::load(&out.join(MODULE), &out).map_err(|trouble| {
            if trouble.is_of_webassembly() { CommandError::environment(trouble) } else { CommandError::usage(trouble) }
        })?;
        return Ok(LoadedSubmission { listing, implementation, tester: None });
    }
    let mut solution = solution()?;
    for service in &mut solution.services {
        service.is_started &= is_compiled(LabKind::of_service(Some(service.kind)), &out);
    }
    for (lab, is_started) in &mut solution.labs {
        *is_started &= is_compiled(*lab, &out);
    }
    let parts: Vec<LabKind> = solution.started().into_iter().filter(|part| is_compiled(*part, &out)).collect();
    // The tester in a submission must not set its limits.
    let mut programs = Programs::with_tester(&solution, of_staff.unwrap_or_else(|| solution.usual_settings()));
    programs.lacks_raft_alone = !parts.contains(&LabKind::Raft);
    for part in &parts {
        let names = load_lab(&solution, &programs, *part, &out)?.names;
        programs.learn_names(*part, &names);
    }
    Ok(LoadedSubmission {
        listing: programs.listing(),
        implementation: programs.into(),
        tester: Some(solution.tester()),
    })
}

fn play(language: SubmissionLanguage) -> Result<ExitCode, CommandError> {
    let (mut grader, loaded) =
        GraderConnection::prepared_for(|tester| load(language, tester)).map_err(CommandError::environment)?;
    // The build has loaded it before, so an error is not the submission's.
    let LoadedSubmission { implementation, tester, listing } =
        loaded.map_err(|failed| CommandError::environment(failed.message))?;
    grader.tester = tester;
    grader.listing = listing;
    grader.recorder = crate::report::drawing_of;
    Ok(grader.serve_with(implementation))
}
