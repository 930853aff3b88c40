//! The fields of a service's requests and replies. They have no names, because only their values are evidence.

use crate::trace::FieldChange;

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) struct MessageField {
    /// Its position in its struct, after those of the structs around it.
    pub(crate) path: Vec<usize>,
    pub(crate) value: FieldValue,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
#[cfg_attr(not(feature = "go"), allow(dead_code, reason = "only messages in Go describe themselves"))]
pub(crate) enum FieldValue {
    Flag(bool),
    Number(i64),
    /// In the form of a [`FieldChange`], so that it can be compared with the values that a service stores.
    Text(String),
}

impl FieldValue {
    pub(crate) fn text(text: &str) -> FieldValue {
        FieldValue::Text(FieldChange::text(text))
    }
}
