//! Says what a write has done to the field that a user has asked about.

use super::debug_text::{is_whole, parse, single};
use crate::lang::debugger::{FieldPath, Notation, PathSegment, RecordedValue, describe_change};
use crate::lang::rust::probes::shown::{Shown, UNKNOWN};
use crate::lang::rust::probes::table::ProbeSite;

/// The target of a write, before or after it.
pub(super) struct WriteTarget {
    pub(super) text: String,
    length: Option<usize>,
}

impl WriteTarget {
    pub(super) fn of(value: Option<&dyn Shown>, limit: usize) -> WriteTarget {
        WriteTarget {
            text: value.map_or_else(|| UNKNOWN.to_owned(), |value| value.text(limit)),
            length: value.and_then(Shown::length),
        }
    }
}

pub(super) fn may_change(site: &ProbeSite, path: &FieldPath) -> bool {
    path.last_field().is_some_and(|name| site.fields.iter().any(|own| own == name))
}

/// Returns none if the write has changed nothing, or nothing of what the `path` names.
pub(super) fn describe(
    site: &ProbeSite,
    path: Option<&FieldPath>,
    index: Option<&str>,
    [old, new]: &[WriteTarget; 2],
) -> Option<String> {
    let mut key = path.and_then(|path| {
        path.parts.iter().find_map(|part| if let PathSegment::Element(key) = part { Some(key.as_str()) } else { None })
    });
    if index.is_some() && key.take().is_some_and(|key| Some(key) != index) {
        return None;
    }
    let element = index.map(|index| format!("[{index}] ")).unwrap_or_default();
    if !is_whole(&old.text) || !is_whole(&new.text) {
        return Some(match old.length.zip(new.length).filter(|(old, new)| old != new) {
            Some((old, new)) => format!("{element}len {old} -> {new}"),
            None => format!("{element}written, with values that raftlab cannot compare"),
        });
    }
    let mut values = [old, new].map(|written| Some(parse(&written.text)));
    let mut label = String::new();
    if let Some(name) = path.and_then(FieldPath::last_field).filter(|name| *name != site.labels[0]) {
        let inner = values.each_ref().map(|value| field_in(value.as_ref()?, name));
        if inner.iter().any(Option::is_some) {
            values = inner;
        } else if site.labels[1..].iter().any(|contained| contained == name) {
            return None;
        } else {
            label = if site.labels[0].is_empty() { String::new() } else { format!(".{} ", site.labels[0]) };
        }
    } else if variant(&old.text) != variant(&new.text) {
        values = [old, new].map(|written| Some(single(&written.text)));
    }
    if let Some(key) = key {
        if values.iter().any(|value| matches!(value, Some(RecordedValue::List { .. }))) {
            values = values.map(|value| element_of(value?, key));
        } else {
            label += "(unknown element) ";
        }
    }
    let [old, new] = values;
    (old != new).then(|| format!("{label}{element}{}", describe_change(old.as_ref(), new.as_ref(), Notation::Rust)))
}

/// Returns the name with which the text of a struct or an enum begins.
fn variant(text: &str) -> Option<&str> {
    text.split(|sign: char| !sign.is_alphanumeric()).next()
}

/// Finds a field at any depth. For a list of structs, this is the list of their fields.
fn field_in(value: &RecordedValue, name: &str) -> Option<RecordedValue> {
    match value {
        RecordedValue::Struct(fields) => match fields.iter().find(|(own, _)| **own == *name) {
            Some((_, found)) => Some(found.clone()),
            None => fields.iter().find_map(|(_, inner)| field_in(inner, name)),
        },
        RecordedValue::List { is_map, length, elements } if *length > 0 => {
            let elements = elements.iter().map(|(key, element)| Some((key.clone(), field_in(element, name)?)));
            Some(RecordedValue::List { is_map: *is_map, length: *length, elements: elements.collect::<Option<_>>()? })
        }
        _ => None,
    }
}

fn element_of(list: RecordedValue, key: &str) -> Option<RecordedValue> {
    let RecordedValue::List { elements, .. } = list else { return None };
    elements.into_iter().find(|(own, _)| own.to_string() == key).map(|(_, element)| element)
}
