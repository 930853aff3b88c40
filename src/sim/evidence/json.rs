//! Reads and writes facts as JSON: a map with the name of the kind and all fields.
//!
//! `serde` could derive this. However, for more than a hundred kinds, the derived reader takes a fifth of the time that
//! raftlab needs to compile, and the derived writer would be the largest function of the library.

use serde::de::{DeserializeOwned, Deserializer, Error};
use serde::ser::{Serialize, SerializeMap, Serializer};
use serde_json::{Map, Value};

use super::table::Fact;

/// The fields that have not been read yet.
pub(super) struct UnreadFields(Map<String, Value>);

impl UnreadFields {
    /// Reads the field with this name. Absent fields count as `null`.
    // `Fact::read` has a call for each field of each kind.
    #[inline(never)]
    pub(super) fn take<T: DeserializeOwned>(&mut self, name: &str) -> serde_json::Result<T> {
        let value = self.0.remove(name).unwrap_or_default();
        serde_json::from_value(value).map_err(|error| Error::custom(format!("{name}: {error}")))
    }
}

impl<'de> serde::Deserialize<'de> for Fact {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Fact, D::Error> {
        let mut fields = UnreadFields(Map::deserialize(deserializer)?);
        let read = fields.take("kind").and_then(|kind: String| Fact::read(&kind, &mut fields));
        read.map_err(D::Error::custom)
    }
}

impl Serialize for Fact {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut map = serializer.serialize_map(None)?;
        write_field(&mut map, "kind", &in_json(self.kind()))?;
        self.write_fields(&mut map)?;
        map.end()
    }
}

/// Adds a field to the map of a fact.
// `Fact::write_fields` has a call for each field of each kind.
#[inline(never)]
pub(super) fn write_field<M: SerializeMap>(map: &mut M, name: &str, value: &impl Serialize) -> Result<(), M::Error> {
    map.serialize_entry(name, value)
}

/// Returns the name of a kind in JSON, such as `became-leader` for `BecameLeader`.
fn in_json(kind: &str) -> String {
    let mut name = String::with_capacity(2 * kind.len());
    for letter in kind.chars() {
        if letter.is_ascii_uppercase() && !name.is_empty() {
            name.push('-');
        }
        name.push(letter.to_ascii_lowercase());
    }
    name
}

/// Returns the name of a kind in Rust, such as `BecameLeader` for `became-leader`.
pub(super) fn in_rust(kind: &str) -> String {
    let mut starts_word = true;
    let change = |letter: char| {
        let starts = std::mem::replace(&mut starts_word, letter == '-');
        if starts { letter.to_ascii_uppercase() } else { letter }
    };
    kind.chars().map(change).filter(|letter| *letter != '-').collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sim::base::{Instant, ServerId};

    #[test]
    fn facts_are_read_as_they_are_written() {
        let facts = [
            Fact::TermsRose { rise: 3 },
            Fact::VotedForIs { voted_for: None },
            Fact::VotedForIs { voted_for: Some(ServerId::new(2)) },
            Fact::LeaderlessSinceStart { at: Instant::from_millis(7), servers: vec![ServerId::new(1)], all: 3 },
        ];
        let json = serde_json::to_string(&facts).expect("facts can be written");
        assert!(json.starts_with(r#"[{"kind":"terms-rose","rise":3},"#), "{json}");
        assert_eq!(serde_json::from_str::<Vec<Fact>>(&json).expect("they can be read"), facts);
    }

    #[test]
    fn fields_follow_the_kind_in_the_order_of_the_table() {
        let fact = Fact::LeaderlessSinceStart { at: Instant::from_millis(7), servers: vec![ServerId::new(1)], all: 3 };
        assert_eq!(
            serde_json::to_string(&fact).expect("facts can be written"),
            r#"{"kind":"leaderless-since-start","at":7000,"servers":["S1"],"all":3}"#
        );
    }

    #[test]
    fn every_kind_is_found_by_its_name_in_json() {
        for (kind, _) in Fact::KINDS {
            assert_eq!(in_rust(&in_json(kind)), *kind);
        }
    }

    #[test]
    fn errors_name_the_kind_or_the_field() {
        let error = |json| serde_json::from_str::<Fact>(json).expect_err("this is not a fact").to_string();
        assert!(error(r#"{"kind":"terms-fell"}"#).contains("unknown kind of fact `terms-fell`"));
        assert!(error(r#"{"kind":"terms-rose"}"#).contains("rise: invalid type: null"));
        assert!(error("{}").contains("kind: invalid type: null"));
    }
}
