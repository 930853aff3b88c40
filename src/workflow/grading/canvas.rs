//! Compares `canvas.csv` with the assignment in Canvas. The import only takes the maximum of a new assignment from the file.

use crate::grade::{ClassFile, shown};
use crate::report::quoted;

/// Returns the name of the column in `canvas.csv`.
pub(super) fn title(class: &ClassFile) -> String {
    let mut parts: Vec<&str> = class.terms.counted_tests().map(|test| &*test.info.part).collect();
    // The grades of an earlier release can disagree on their tests.
    if parts.is_empty() {
        parts.extend(class.terms.tests.values().map(|test| &*test.info.part));
        parts.sort_unstable();
    }
    parts.dedup();
    class.assignment.clone().unwrap_or_else(|| format!("Lab {}", parts.join(" ")))
}

/// Returns a warning if the roster shows that Canvas has another maximum than `canvas.csv`.
pub(super) fn warning(class: &ClassFile) -> Option<String> {
    // The grades of an earlier release can disagree on their maximum.
    if class.terms.counted.is_empty() && class.canvas_points.is_none() {
        return None;
    }
    let title = title(class);
    let max = class.canvas_points.unwrap_or(class.terms.max());
    if let Some(column) = class.canvas_columns.iter().find(|column| is_header_of(&column.header, &title)) {
        let theirs = column.max;
        return (theirs != max && theirs.0 > 0).then(|| {
            format!(
                "`{title}` has {theirs} points in Canvas, but {max} in canvas.csv, and the import does not scale the scores. \
                 To scale them, run `raftlab grade --resume --canvas-points {theirs}` with the same --out"
            )
        });
    }
    if class.canvas_points.is_some() {
        return None;
    }
    // The import asks which assignment an unknown column means.
    let others = class.canvas_columns.iter().filter(|column| column.max != max && column.max.0 > 0);
    // A name that the teacher has chosen is probably that of a new assignment, unless it is short for another one.
    let can_be_meant =
        |header: &str| class.assignment.is_none() || header.to_lowercase().contains(&title.to_lowercase());
    let example = others
        .filter(|column| can_be_meant(&column.header))
        .min_by_key(|column| strsim::levenshtein(split(&column.header).0, &title))?;
    Some(format!(
        "the roster has no assignment `{title}`. If you import these {max} points into another one, Canvas does not scale them. \
         Name it and its maximum, for example with `raftlab grade --resume --assignment {} --canvas-points {}` and the same --out",
        quoted(&shown(&example.header)),
        example.max
    ))
}

/// Canvas finds the assignment of a column by its ID, or else by its title.
fn is_header_of(header: &str, column: &str) -> bool {
    let (title, id) = split(header);
    title.eq_ignore_ascii_case(column) || id.is_some() && id == split(column).1
}

/// Splits a header such as `Lab 3 (4711)` into its title and its ID.
fn split(header: &str) -> (&str, Option<u64>) {
    let Some((title, id)) = header.strip_suffix(')').and_then(|rest| rest.rsplit_once('(')) else {
        return (header, None);
    };
    id.parse().map_or((header, None), |id| (title.trim_end(), Some(id)))
}
