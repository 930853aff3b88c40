//! Processes that compile or play a submission. `raftlab grade` starts them and confines them.

use std::path::{Path, PathBuf};
use std::process::ExitCode;

use super::error::{Exit, Failed};
use super::output;
use super::subject::misread;
use crate::api::Submission;
use crate::golang::{Solution, compile_into, load_compiled};
use crate::grade::{Language, MODULE, Supervised, Task};
use crate::wasm;

/// Performs the task in the submission's folder, which is the current folder.
pub(super) fn run(task: Task) -> ExitCode {
    let done = match task {
        Task::CompileGo => compile(),
        Task::Prepare(language) => load(language).map(|_| ExitCode::SUCCESS),
        Task::Play(language) => play(language),
    };
    done.unwrap_or_else(|failed| {
        output::error(&failed.message);
        if failed.exit == Exit::Trouble { Exit::Trouble } else { Exit::Failed }.into()
    })
}

fn solution() -> Result<Solution, Failed> {
    // `find` also searches the folders around `src`, which do not belong to the submission.
    let solution = Solution::find(Path::new("src")).filter(|solution| solution.place().starts_with("src"));
    solution.ok_or_else(|| Failed::usage("there is no Raft package beside `labrpc`"))
}

fn out() -> Result<PathBuf, Failed> {
    std::path::absolute("build").map_err(Failed::trouble)
}

fn compile() -> Result<ExitCode, Failed> {
    let (solution, out) = (solution()?, out()?);
    for part in solution.parts() {
        compile_into(&solution, part, &out)?;
    }
    Ok(ExitCode::SUCCESS)
}

fn load(language: Language) -> Result<Submission, Failed> {
    let out = out()?;
    match language {
        Language::Rust => wasm::load(&out.join(MODULE), &out).map_err(Failed::usage),
        Language::Go => {
            let solution = solution()?;
            for part in solution.parts() {
                load_compiled(&solution, part, &out)?;
            }
            Ok(solution.submission())
        }
    }
}

fn play(language: Language) -> Result<ExitCode, Failed> {
    let prepare = || Ok::<_, Failed>((load(language)?, (language == Language::Go).then(solution).transpose()?));
    let (mut grader, prepared) = Supervised::prepared(prepare).map_err(Failed::trouble)?;
    let (submission, solution) = prepared?;
    if let Some(solution) = solution {
        solution.parts().into_iter().for_each(|part| drop(misread(part, submission)));
        grader.edition = Some(solution.edition);
    }
    Ok(grader.serve(submission))
}
