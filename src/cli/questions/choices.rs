//! Errors for a wrong file, line, expression or field.

use crate::base::{OrderBy as _, SourcePlace};
use crate::debugger::{FieldPath, Record};
use crate::golang::debugger::Refusal;
use crate::sources::Listing;
use crate::workflow::error::Failed;

/// Number of choices that an error names.
const NAMED: usize = 5;

fn nearest(wrong: &str, choices: &mut dyn Iterator<Item = &str>) -> String {
    let likeness = |name: &str| {
        strsim::jaro_winkler(&wrong.to_lowercase(), &name.rsplit('/').next().unwrap_or(name).to_lowercase())
    };
    let mut names: Vec<&str> = choices.collect();
    names.order_by(|one, other| likeness(other).total_cmp(&likeness(one)).then(one.cmp(other)));
    names.dedup();
    names.truncate(NAMED);
    names.join(", ")
}

/// Finds a line such as `raft.go:212`. Its file can have fewer or more folders than in the `listing`.
pub(super) fn line(text: &str, listing: &Listing) -> Result<SourcePlace, Failed> {
    let wrong = |reason: String| Failed::usage(format!("--line {text}: {reason}"));
    let typed = SourcePlace::parse(text.trim().replace('\\', "/").trim_start_matches("./"));
    if typed.line == 0 {
        return Err(wrong("name a file and a line, such as raft.go:212".to_owned()));
    }
    let ends_with = |path: &str, end: &str| std::path::Path::new(path).ends_with(end);
    let mut files: Vec<&str> = listing.names().filter(|name| ends_with(&typed.file, name)).collect();
    if files.is_empty() {
        files.extend(listing.names().filter(|name| ends_with(name, &typed.file)));
    }
    match files[..] {
        [file] => Ok(SourcePlace::new(file, typed.line)),
        [] => {
            let names = nearest(typed.file.rsplit('/').next().unwrap_or_default(), &mut listing.names());
            Err(wrong(format!("this test runs no such file of yours; the nearest are {names}")))
        }
        _ => Err(wrong(format!("add its folder: {}", files.join(" or ")))),
    }
}

pub(super) fn refused(refusal: &Refusal, place: &SourcePlace) -> Failed {
    let Refusal { lines, expression, error, unknown, choices } = refusal;
    if !error.is_empty() {
        return Failed::usage(format!("`{expression}` is no expression in Go: {error}"));
    }
    if !unknown.is_empty() {
        let names = nearest(unknown, &mut choices.iter().map(String::as_str));
        return Failed::usage(format!(
            "in `{expression}`, `{unknown}` is unknown before {place}; the nearest names are {names}"
        ));
    }
    let before = lines.iter().filter(|line| **line < place.line).max();
    let after = lines.iter().filter(|line| **line > place.line).min();
    let around: Vec<String> = before.into_iter().chain(after).map(u32::to_string).collect();
    let advice = if around.is_empty() { String::new() } else { format!("; try line {}", around.join(" or ")) };
    Failed::usage(format!("there is no statement at {place}{advice}"))
}

/// Fails for the first field that no server has had.
pub(super) fn check_fields(fields: &[FieldPath], record: &Record, scope: &str) -> Result<(), Failed> {
    for (place, FieldPath { text, .. }) in fields.iter().enumerate() {
        let lookups = || record.lookups.iter().filter(move |lookup| lookup.field == place);
        if lookups().any(|lookup| lookup.is_unread) {
            return Err(Failed::usage(format!(
                "raftlab cannot read `{text}`, because its type belongs to a library; --line shows when a statement has run"
            )));
        }
        if lookups().any(|lookup| lookup.is_found) {
            continue;
        }
        let unknown: Option<Vec<_>> = lookups().map(|lookup| lookup.unknown.as_ref()).collect();
        let unknown = unknown.unwrap_or_default();
        // Of several structs, the one in which the path leads furthest is meant.
        let Some((name, _)) = unknown.iter().max_by_key(|(name, _)| text.rfind(name)) else {
            return Err(Failed::usage(format!(
                "`{text}` never exists {scope}. An index or a key must be a number or a text; without one, you see all elements"
            )));
        };
        let mut fields =
            unknown.iter().filter(|(own, _)| own == name).flat_map(|(_, fields)| fields).map(String::as_str);
        let names = nearest(name, &mut fields);
        let advice =
            if names.is_empty() { "that value has none".to_owned() } else { format!("the nearest are {names}") };
        return Err(Failed::usage(format!("in `{text}`, a server has no field `{name}`; {advice}")));
    }
    Ok(())
}
