//! Labs as text, which can be sent to other processes.

use std::path::Path;

use serde::{Deserialize, Serialize};

use super::file::{self, LabError, Source};
use super::{Edition, Lab};

/// The texts of lab files.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct LabTexts {
    edition: Edition,
    /// Names and texts of the files. Empty for the course's labs.
    files: Vec<(String, String)>,
}

impl LabTexts {
    /// Reads lab files, each of which contains one part. Without `paths`, these are the course's labs.
    ///
    /// # Errors
    /// If a file cannot be read.
    pub fn read(paths: &[impl AsRef<Path>], edition: Edition) -> Result<LabTexts, LabError> {
        let read = |path: &_| file::read(AsRef::as_ref(path)).map(|Source { name, text }| (name, text));
        let files = paths.iter().map(read).collect::<Result<_, _>>()?;
        Ok(LabTexts { edition, files })
    }

    /// Returns whether these are the course's labs.
    pub fn is_course(&self) -> bool {
        self.files.is_empty()
    }

    /// Parses the texts.
    ///
    /// # Errors
    /// If a text is invalid. The error contains the place, and what is allowed there.
    pub fn lab(&self) -> Result<Lab, LabError> {
        if self.is_course() {
            return Ok(Lab::course(self.edition));
        }
        let sources = self.files.iter().map(|(name, text)| Source { name: name.clone(), text: text.clone() });
        Lab::from_sources(sources.collect(), self.edition)
    }
}
