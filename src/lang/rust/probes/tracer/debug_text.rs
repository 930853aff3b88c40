//! Reads a value from the text that `Debug` gives it. A text of an unknown form is a single value.

use crate::lang::debugger::RecordedValue;
use crate::lang::rust::probes::shown::{Shown, UNKNOWN};
use crate::sim::base::OrderBy as _;

/// Maximum number of bytes in a summary, and of elements of a list that has a text there.
const SUMMARY: usize = 200;
const ELEMENTS: usize = 16;

/// Maximum number of nested values.
const DEPTH: usize = 12;

/// Enough of a value to tell whether a write has changed it.
#[derive(Default)]
pub(super) struct ValueFingerprint {
    /// None unless it shows the whole value.
    text: Option<String>,
    pub(super) length: Option<u64>,
}

pub(super) fn is_whole(text: &str) -> bool {
    text != UNKNOWN && !text.ends_with('…')
}

impl ValueFingerprint {
    pub(super) fn of(value: &dyn Shown) -> ValueFingerprint {
        let is_short = value.length().is_none_or(|length| length <= ELEMENTS);
        let text = is_short.then(|| value.text(SUMMARY)).filter(|text| is_whole(text) && !text.contains(UNKNOWN));
        ValueFingerprint { text, length: value.length().map(|length| length as u64) }
    }

    pub(super) fn is_same_as(&self, other: &ValueFingerprint) -> bool {
        self.text.is_some() && self.text == other.text
    }

    /// Returns the only number in a text such as `7`, `[7, 7]`, `Some(S2)` or `Cell { value: 7 }`.
    pub(super) fn number(&self) -> Option<u64> {
        let mut numbers =
            self.text.as_ref()?.split(|sign: char| !sign.is_ascii_digit()).filter(|part| !part.is_empty());
        numbers.next().filter(|first| numbers.all(|other| other == *first))?.parse().ok()
    }
}

pub(super) fn single(text: &str) -> RecordedValue {
    text.parse().map_or_else(|_| RecordedValue::Single { text: text.to_owned(), hash: 0 }, RecordedValue::Number)
}

pub(super) fn parse(text: &str) -> RecordedValue {
    nested(text, 0)
}

fn nested(text: &str, depth: usize) -> RecordedValue {
    compound(text, depth).unwrap_or_else(|| single(text))
}

fn compound(text: &str, depth: usize) -> Option<RecordedValue> {
    let start = text.find(|sign: char| !sign.is_alphanumeric() && !"_ ".contains(sign)).filter(|_| depth < DEPTH)?;
    if let Some(inside) = text.strip_prefix('[') {
        let parts = split(inside.strip_suffix(']')?, ',');
        let elements = Vec::from_iter(
            (0..).zip(parts).map(|(index, part)| (RecordedValue::Number(index), nested(part, depth + 1))),
        );
        return Some(RecordedValue::List { is_map: false, length: elements.len(), elements });
    }
    let mut pairs = Vec::new();
    for part in split(text[start..].strip_prefix('{')?.strip_suffix('}')?, ',') {
        let [key, value] = split(part, ':')[..] else { return None };
        pairs.push((key, nested(value, depth + 1)));
    }
    if start > 0 {
        return Some(RecordedValue::Struct(pairs.into_iter().map(|(name, value)| (name.into(), value)).collect()));
    }
    let mut elements = Vec::from_iter(pairs.into_iter().map(|(key, value)| (single(key), value)));
    elements.order_by(|(one, _), (other, _)| one.order(other));
    Some(RecordedValue::List { is_map: true, length: elements.len(), elements })
}

/// Splits a text at the separators outside of all brackets and quotes.
fn split(text: &str, separator: char) -> Vec<&str> {
    let mut parts = Vec::new();
    let (mut start, mut depth, mut is_quoted) = (0, 0_usize, false);
    let mut signs = text.char_indices();
    while let Some((position, sign)) = signs.next() {
        match sign {
            '\\' => _ = signs.next(),
            '"' => is_quoted = !is_quoted,
            _ if is_quoted => {}
            '(' | '[' | '{' => depth += 1,
            ')' | ']' | '}' => depth = depth.saturating_sub(1),
            _ if sign == separator && depth == 0 => {
                parts.push(text[start..position].trim());
                start = position + 1;
            }
            _ => {}
        }
    }
    parts.extend(Some(text[start..].trim()).filter(|last| !last.is_empty()));
    parts
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::lang::debugger::{Notation, describe_change};

    #[test]
    fn change_only_names_the_parts_that_differ() {
        for (old, new, change) in [
            ("[1, 2]", "[1, 5]", "[1] 2 -> 5"),
            ("[]", "[Entry { term: 1 }]", "len 0 -> 1, [0] = {term: 1}"),
            ("7", "{S0: [1, 2], S1: []}", "7 -> {S0: [1, 2], S1: []}"),
            (r#"{"a, \"}": "x", "b": "y"}"#, r#"{"a, \"}": "x", "b": "z"}"#, r#"["b"] "y" -> "z""#),
            ("Log { base: 1, of: Some((1, 2)) }", "Log { base: 2, of: Some((1, 2)) }", "base 1 -> 2"),
            ("{S0}", "{S0, S1}", "{S0} -> {S0, S1}"),
            ("[é", "}{", "[é -> }{"),
        ] {
            assert_eq!(describe_change(Some(&parse(old)), Some(&parse(new)), Notation::Rust), change);
        }
    }
}
