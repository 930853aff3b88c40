//! The sources of a submission in any language.
#![cfg(unix)]

use std::io;
use std::path::Path;

use super::compile::compile;
use super::compiler::{Compiled, Terms};
use super::failure::Failure;
use super::gather::write_all;
use super::go::{GoSources, GoTools, compile_go};
use super::library::{Library, names_of};
use super::parsing::remarks_on;
use super::submission::RustSources;
use crate::grade::class::{Class, SubmissionFolder};
use crate::grade::hand_in::Completeness;
use crate::grade::processes::task::Language;
use crate::grade::shown::shown;
use crate::trace::Digest;

/// The sources, and what is needed to compile them.
pub(super) enum Sources<'a> {
    Rust(RustSources, &'a Library),
    Go(GoSources, &'a GoTools),
}

impl Sources<'_> {
    /// Reads the sources of a submission.
    pub(in crate::grade) fn read<'a>(
        class: &'a Class,
        submission: &SubmissionFolder,
        completeness: &Completeness,
    ) -> Result<Sources<'a>, Failure> {
        let SubmissionFolder { name, path, language } = submission;
        match (language, &class.go, &class.library) {
            (Language::Go, Some(go), _) => {
                Ok(Sources::Go(GoSources::read(path, class.conditions.unsafe_code, completeness)?, go))
            }
            (Language::Rust, _, Some(library)) => {
                let mut sources =
                    RustSources::read(path, name, &names_of(&class.conditions.dependencies)).map_err(Failure::Own)?;
                let parsed = remarks_on(&sources.sources(), &class.launcher);
                let parsed = parsed
                    .map_err(|error| Failure::Obstacle(format!("cannot start a process that parses it: {error}")))?;
                sources.add_remarks(parsed.map_err(Failure::Own)?);
                Ok(Sources::Rust(sources, library))
            }
            (Language::Go, None, _) | (Language::Rust, _, None) => {
                Err(Failure::Obstacle("the tools for its language are missing".to_owned()))
            }
        }
    }

    pub(in crate::grade) fn language(&self) -> Language {
        match self {
            Sources::Rust(..) => Language::Rust,
            Sources::Go(..) => Language::Go,
        }
    }

    /// Returns a digest of everything that the program is built from.
    pub(in crate::grade) fn digest(&self) -> Digest {
        match self {
            Sources::Rust(submission, _) => submission.digest(),
            Sources::Go(sources, _) => sources.digest(),
        }
    }

    /// Returns remarks for the grader, one sentence each.
    pub(in crate::grade) fn remarks(&self) -> Vec<String> {
        let remarks = match self {
            Sources::Rust(submission, _) => submission.remarks(),
            Sources::Go(sources, _) => &sources.remarks,
        };
        remarks.iter().map(|remark| shown(remark)).collect()
    }

    /// Writes the sources to the submission's output folder, and compiles them there.
    pub(in crate::grade) fn compile(&self, folder: &Path, terms: &Terms<'_>) -> io::Result<Compiled> {
        match self {
            Sources::Rust(submission, library) => {
                submission.write(folder)?;
                compile(submission, folder, library, terms)
            }
            Sources::Go(sources, go) => {
                write_all(&sources.files, folder)?;
                compile_go(sources, folder, go, terms)
            }
        }
    }
}
