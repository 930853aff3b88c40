//! A value of the solution, and how it has changed.

use std::fmt;
use std::sync::Arc;

use crate::sim::base::shortened;

/// Maximum number of differences that a change names, and of the characters of a value.
const DIFFERENCES: usize = 3;
const WIDTH: usize = 60;

#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum RecordedValue {
    Number(i64),
    /// Any other single value. The text can be shortened, but the hash is that of the whole.
    Single {
        text: String,
        hash: u64,
    },
    Nil,
    /// A function, something of a library, or what lies beyond the limits.
    Unread,
    Struct(Vec<(Arc<str>, RecordedValue)>),
    /// Of a long one, `elements` only has the first and the last ones, each with its index or key.
    List {
        is_map: bool,
        length: usize,
        elements: Vec<(RecordedValue, RecordedValue)>,
    },
}

impl RecordedValue {
    /// Orders keys, the numbers first.
    pub(crate) fn order(&self, other: &RecordedValue) -> std::cmp::Ordering {
        match (self, other) {
            (RecordedValue::Number(one), RecordedValue::Number(other)) => one.cmp(other),
            (RecordedValue::Number(_), _) => std::cmp::Ordering::Less,
            (_, RecordedValue::Number(_)) => std::cmp::Ordering::Greater,
            (RecordedValue::Single { text: one, .. }, RecordedValue::Single { text: other, .. }) => one.cmp(other),
            _ => self.to_string().cmp(&other.to_string()),
        }
    }
}

/// How values are written.
#[derive(Clone, Copy)]
pub(crate) enum Notation {
    /// As with `%+v`, but texts are quoted, and pointers are followed.
    Go,
    /// As with `{:?}`, but without the names of structs.
    Rust,
}

impl RecordedValue {
    fn text(&self, notation: Notation) -> String {
        let (comma, colon) = match notation {
            Notation::Go => (" ", ":"),
            Notation::Rust => (", ", ": "),
        };
        match self {
            RecordedValue::Number(number) => number.to_string(),
            RecordedValue::Single { text, .. } => text.clone(),
            RecordedValue::Nil => "nil".to_owned(),
            RecordedValue::Unread => "?".to_owned(),
            RecordedValue::Struct(fields) => {
                let field =
                    |(name, value): &(Arc<str>, RecordedValue)| format!("{name}{colon}{}", value.text(notation));
                format!("{{{}}}", Vec::from_iter(fields.iter().map(field)).join(comma))
            }
            RecordedValue::List { is_map, length, elements } => {
                let mut texts = Vec::new();
                for (key, value) in elements {
                    let key = if *is_map { key.text(notation) + colon } else { String::new() };
                    texts.push(key + &value.text(notation));
                }
                let mut total = String::new();
                if elements.len() != *length {
                    texts.insert(elements.len().div_ceil(4), "…".to_owned());
                    total = format!("len {length}: ");
                }
                let (open, close) = match notation {
                    Notation::Go if *is_map => ("map[", "]"),
                    Notation::Rust if *is_map => ("{", "}"),
                    _ => ("[", "]"),
                };
                format!("{open}{total}{}{close}", texts.join(comma))
            }
        }
    }
}

impl fmt::Display for RecordedValue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text(Notation::Go))
    }
}

pub(crate) fn brief(value: Option<&RecordedValue>, notation: Notation) -> String {
    value.map_or_else(|| "(none)".to_owned(), |value| shortened(&value.text(notation), WIDTH).into_owned())
}

pub(crate) fn describe_change(
    before: Option<&RecordedValue>,
    after: Option<&RecordedValue>,
    notation: Notation,
) -> String {
    let mut differences = Vec::new();
    compare("", [before, after], notation, &mut differences);
    if differences.len() > DIFFERENCES {
        differences.splice(DIFFERENCES.., ["…".to_owned()]);
    }
    differences.join(", ")
}

/// Adds the differences within the part at `path`.
fn compare(
    path: &str,
    [before, after]: [Option<&RecordedValue>; 2],
    notation: Notation,
    differences: &mut Vec<String>,
) {
    if before == after || differences.len() > DIFFERENCES {
        return;
    }
    let labelled = |text: String| format!("{path} {text}").trim_start_matches([' ', '.']).to_owned();
    match (before, after) {
        (Some(RecordedValue::Struct(old)), Some(RecordedValue::Struct(new)))
            if old.iter().map(|field| &field.0).eq(new.iter().map(|field| &field.0)) =>
        {
            for ((name, old), (_, new)) in old.iter().zip(new) {
                compare(&format!("{path}.{name}"), [Some(old), Some(new)], notation, differences);
            }
        }
        (
            Some(RecordedValue::List { length: had, elements: old, .. }),
            Some(RecordedValue::List { is_map, length, elements: new }),
        ) => {
            if had != length && !is_map {
                differences.push(labelled(format!("len {had} -> {length}")));
            }
            let removed = old.iter().filter(|(key, _)| *is_map && element(new, key).is_none());
            let changed = new.iter().filter(|(key, value)| element(old, key) != Some(value));
            // If a slice has another length, its first difference tells enough.
            let most = if had != length && !is_map { 1 } else { DIFFERENCES + 1 };
            for (key, _) in changed.chain(removed).take(most) {
                compare(&format!("{path}[{key}]"), [element(old, key), element(new, key)], notation, differences);
            }
        }
        (None, _) if !path.is_empty() => differences.push(labelled(format!("= {}", brief(after, notation)))),
        _ => differences.push(labelled(format!("{} -> {}", brief(before, notation), brief(after, notation)))),
    }
}

fn element<'a>(elements: &'a [(RecordedValue, RecordedValue)], key: &RecordedValue) -> Option<&'a RecordedValue> {
    elements.binary_search_by(|(own, _)| own.order(key)).ok().map(|place| &elements[place].1)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn list(is_map: bool, elements: &[(i64, i64)]) -> RecordedValue {
        let elements: Vec<_> =
            elements.iter().map(|(key, value)| (RecordedValue::Number(*key), RecordedValue::Number(*value))).collect();
        RecordedValue::List { is_map, length: elements.len(), elements }
    }

    #[test]
    fn change_only_names_the_parts_that_differ() {
        let change =
            |is_map, old, new| describe_change(Some(&list(is_map, old)), Some(&list(is_map, new)), Notation::Go);
        assert_eq!(change(false, &[(0, 5), (1, 3)], &[(0, 5), (1, 1)]), "[1] 3 -> 1");
        assert_eq!(change(false, &[(0, 5), (1, 3)], &[(0, 5)]), "len 2 -> 1");
        assert_eq!(change(false, &[(0, 5)], &[(0, 5), (1, 6), (2, 7)]), "len 1 -> 3, [1] = 6");
        assert_eq!(change(true, &[(4, 1), (9, 2)], &[(7, 3), (9, 2)]), "[7] = 3, [4] 1 -> (none)");
    }
}
