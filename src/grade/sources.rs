//! The sources of a submission in any language.
#![cfg(unix)]

use std::io;
use std::path::Path;

use super::class::{Class, SubmissionFolder};
use super::compile::compile;
use super::compiler::{Compiled, Terms};
use super::gather::{Refusal, write_all};
use super::go::{GoSources, GoTools, compile_go};
use super::library::{Library, names_of};
use super::parsing::remarks_on;
use super::shown::shown;
use super::submission::RustSources;
use super::task::Language;
use crate::trace::Digest;

/// The sources, and what is needed to compile them.
pub(super) enum Sources<'a> {
    Rust(RustSources, &'a Library),
    Go(GoSources, &'a GoTools),
}

impl Sources<'_> {
    /// Reads the sources of a submission.
    ///
    /// # Errors
    /// If the tools for its language are missing, or the process that parses the sources cannot be started.
    pub(super) fn read<'a>(
        class: &'a Class,
        submission: &SubmissionFolder,
    ) -> io::Result<Result<Sources<'a>, Refusal>> {
        let SubmissionFolder { name, path, language } = submission;
        let cannot_parse = |error| io::Error::other(format!("cannot start a process that parses it: {error}"));
        Ok(match (language, &class.go, &class.library) {
            (Language::Go, Some(go), _) => {
                GoSources::read(path, class.conditions.unsafe_code).map(|sources| Sources::Go(sources, go))
            }
            (Language::Rust, _, Some(library)) => {
                match RustSources::read(path, name, &names_of(&class.conditions.dependencies)) {
                    Ok(mut submission) => {
                        remarks_on(&submission.sources(), &class.launcher).map_err(cannot_parse)?.map(|remarks| {
                            submission.add_remarks(remarks);
                            Sources::Rust(submission, library)
                        })
                    }
                    Err(refusal) => Err(refusal),
                }
            }
            (Language::Go, None, _) | (Language::Rust, _, None) => {
                return Err(io::Error::other("the tools for its language are missing"));
            }
        })
    }

    pub(super) fn language(&self) -> Language {
        match self {
            Sources::Rust(..) => Language::Rust,
            Sources::Go(..) => Language::Go,
        }
    }

    /// Returns a digest of everything that the program is built from.
    pub(super) fn digest(&self) -> Digest {
        match self {
            Sources::Rust(submission, _) => submission.digest(),
            Sources::Go(sources, _) => sources.digest(),
        }
    }

    /// Returns remarks for the grader, one sentence each.
    pub(super) fn remarks(&self) -> Vec<String> {
        let remarks = match self {
            Sources::Rust(submission, _) => submission.remarks(),
            Sources::Go(sources, _) => &sources.remarks,
        };
        remarks.iter().map(|remark| shown(remark)).collect()
    }

    /// Writes the sources to the submission's output folder, and compiles them there.
    pub(super) fn compile(&self, folder: &Path, terms: &Terms<'_>) -> io::Result<Compiled> {
        match self {
            Sources::Rust(submission, library) => {
                submission.write(folder)?;
                compile(submission, folder, library, terms)
            }
            Sources::Go(sources, go) => {
                write_all(&sources.files, folder)?;
                compile_go(folder, go, terms)
            }
        }
    }
}
