//! The tools that compile submissions: prebuilt libraries for Rust, and a Go installation.
#![expect(clippy::disallowed_types, reason = "a time budget is real time, which no run sees")]

use std::path::PathBuf;
use std::time::Instant;

use super::super::args::GradeArgs;
use super::intake::UnpackedSubmissions;
use super::isolation::Isolation;
use super::labs::GradedLabs;
use super::{own_sources, plan, self_check, settings};
use crate::grade::{
    Class, ClassFile, CompiledLibraries, GoTools, SubmissionContent, SubmissionLanguage, library as compiled,
    prepare_rust_toolchain,
};
use crate::lang::go::{Toolchain, prepare_compiler};
use crate::project::error::{CommandError, Exit};
use crate::project::go_version::choose_with;
use crate::report::console;
use crate::tester::lab::PartConditions;

const LANGUAGES: [SubmissionLanguage; 2] = [SubmissionLanguage::Go, SubmissionLanguage::Rust];

/// Gives the class the tools for its languages, checks them, and starts the time budget. If they fail for one of two
/// languages, its submissions become unusable, so that one student cannot keep the others from their grades.
pub(crate) fn provide(
    args: &GradeArgs,
    class: &mut Class,
    intake: &mut UnpackedSubmissions,
    stored: &ClassFile,
    go_version: Option<&str>,
) -> Result<(), CommandError> {
    // Setting up the tools takes minutes, which would be in vain.
    Isolation::best(args, class, stored).check(args)?;
    let is_used = |language: &SubmissionLanguage| {
        intake.hand_ins.iter().any(|(_, hand_in)| hand_in.content.language() == Some(*language))
    };
    if is_used(&SubmissionLanguage::Rust) {
        own_sources::check_outside_of_submissions(args, intake)?;
    }
    let mut states: Vec<(SubmissionLanguage, Result<(), CommandError>)> = LANGUAGES
        .into_iter()
        .filter(is_used)
        .map(|language| (language, add(args, class, language, go_version)))
        .collect();
    let isolation = Isolation::best(args, class, stored);
    isolation.check(args)?;
    isolation.risk().inspect(|risk| console::warning(risk));
    class.compiles_as_nobody = matches!(isolation, Isolation::Nobody);
    // Tools are set up once for each machine, so that does not count.
    class.deadline = args.time_budget.and_then(|budget| Instant::now().checked_add(budget));
    for (language, state) in states.iter_mut().filter(|(_, state)| state.is_ok() && !args.no_self_check) {
        *state = self_check::run(args, class, *language);
    }
    let is_hopeless = states.iter().all(|(_, state)| state.is_err());
    for (language, failed) in states.into_iter().filter_map(|(language, state)| Some((language, state.err()?))) {
        if is_hopeless {
            return Err(failed);
        }
        for (_, hand_in) in
            intake.hand_ins.iter_mut().filter(|(_, hand_in)| hand_in.content.language() == Some(language))
        {
            hand_in.content = SubmissionContent::Unusable(failed.message.clone());
        }
    }
    Ok(())
}

/// Sets up the tools that are installed, and checks them before the first submission arrives. The
/// reference in Go also fills Go's cache.
pub(crate) fn prepare(args: &GradeArgs) -> Result<Exit, CommandError> {
    let is_installed = |program: &str| {
        std::env::split_paths(&std::env::var_os("PATH").unwrap_or_default())
            .any(|folder| folder.join(program).is_file())
    };
    let _lease = own_sources::lease(args)?;
    let described = settings::of_new_class(args)?;
    let mut class =
        plan::empty(args, &GradedLabs::to_run(args, &described)?, &described.terms, &own_sources::cache(args)?)?;
    let has_go = is_installed("go") || args.go_version.is_some();
    let mut languages = Vec::new();
    if !has_go || is_installed("cargo") {
        add(args, &mut class, SubmissionLanguage::Rust, None)?;
        prepare_rust_toolchain(&class).map_err(CommandError::environment)?;
        languages.push(SubmissionLanguage::Rust);
    }
    if has_go {
        add(args, &mut class, SubmissionLanguage::Go, args.go_version.as_deref())?;
        languages.push(SubmissionLanguage::Go);
    }
    // This only compiles raftlab's own code, and an image is often built on another system than it runs on.
    let isolation = Isolation::best(args, &class, &described);
    isolation.risk().inspect(|risk| console::warning(&format!("grading will not start like this: {risk}")));
    class.compiles_as_nobody = matches!(isolation, Isolation::Nobody);
    for language in languages.into_iter().filter(|_| !args.no_self_check) {
        self_check::run(args, &class, language)?;
    }
    Ok(Exit::Passed)
}

fn add(
    args: &GradeArgs,
    class: &mut Class,
    language: SubmissionLanguage,
    go_version: Option<&str>,
) -> Result<(), CommandError> {
    match language {
        SubmissionLanguage::Rust => class.library = Some(library(args, &class.conditions)?),
        SubmissionLanguage::Go => {
            class.go = Some(go(args, go_version).map_err(|failed| CommandError::environment(failed.message))?)
        }
    }
    Ok(())
}

/// Returns raftlab and the libraries that Rust submissions may use. The first call compiles them.
fn library(args: &GradeArgs, conditions: &PartConditions) -> Result<CompiledLibraries, CommandError> {
    let (raftlab, cache) = (own_sources::raftlab(args)?, own_sources::cache(args)?);
    let warning = if cache.join("target").is_dir() { "" } else { "; the first time, this takes some minutes" };
    console::say(&format!("raftlab and its libraries, compiled once: {}{warning}", cache.display()));
    compiled(&raftlab, &conditions.dependencies, &cache).map_err(CommandError::environment)
}

/// Returns the Go installation that compiles the Go submissions. Any download happens here, because they get no network.
fn go(args: &GradeArgs, version: Option<&str>) -> Result<GoTools, CommandError> {
    let cache = own_sources::cache(args)?;
    std::fs::create_dir_all(&cache)
        .map_err(|error| CommandError::environment(format!("{}: {error}", cache.display())))?;
    let set_up = |go: &Toolchain| prepare_compiler(go, &cache.join("go"), console::setting_up_go);
    // Not in a submission's folder, where a file could select another Go version.
    let go = choose_with(&cache, version, &set_up)?;
    let Toolchain { root, cache, .. } = set_up(&go)?;
    let named = |name: &str| std::env::var_os(name).filter(|value| !value.is_empty()).map(PathBuf::from);
    let home = || Some(named("GOPATH").or_else(|| named("HOME").map(|home| home.join("go")))?.join("pkg/mod"));
    let modules = named("GOMODCACHE").or_else(home).filter(|folder| folder.is_dir());
    Ok(GoTools { root, cache, modules })
}
