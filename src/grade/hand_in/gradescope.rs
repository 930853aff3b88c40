//! The file in which Gradescope's *Export Submissions* says whose each folder is.

use std::collections::BTreeMap;
use std::path::Path;

use saphyr::{LoadableYamlNode as _, Yaml};

use crate::grade::compiling::gather::read_bytes;
use crate::grade::student::Student;

pub(super) const METADATA: &str = "submission_metadata.yml";

/// Maximum size of the file. It contains all earlier results of the autograder.
const SIZE_MAX: u64 = 256 << 20;

/// Returns the students by the name of their folder.
pub(super) fn submitters(file: &Path) -> Result<BTreeMap<String, Vec<Student>>, String> {
    let bytes = read_bytes(file, SIZE_MAX).map_err(|error| error.to_string())?;
    let text = String::from_utf8_lossy(&crate::lab::utf8(&bytes)).into_owned();
    let documents = Yaml::load_from_str(&text).map_err(|error| error.to_string())?;
    let folders = documents.first().and_then(Yaml::as_mapping).ok_or("it lists no submissions")?;
    let students = |(folder, submission): (&Yaml<'_>, &Yaml<'_>)| {
        let submitters = submission.as_mapping_get(":submitters")?.as_sequence()?;
        Some((folder.as_str()?.to_owned(), submitters.iter().map(student).collect()))
    };
    Ok(folders.iter().filter_map(students).collect())
}

fn student(submitter: &Yaml<'_>) -> Student {
    let field = |key: &str| {
        let value = submitter.as_mapping_get(key)?;
        value.as_str().map(str::to_owned).or_else(|| value.as_integer().map(|number| number.to_string()))
    };
    let [name, id, email] = [":name", ":sid", ":email"].map(|key| field(key).unwrap_or_default());
    Student { name, id, email, ..Student::default() }
}
