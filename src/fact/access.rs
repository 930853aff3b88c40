//! Reads and changes the fields of any fact, whatever its kind.

use super::field::{References, Value};
use super::table::Fact;
use crate::base::Instant;

impl Fact {
    /// Creates a fact that has no kind of its own. A rule of one group must not name servers in it, because
    /// [`Fact::renumber`] cannot change them.
    pub(crate) fn sentence(text: String, instants: &[Instant]) -> Fact {
        Fact::Migrated { text, instants: instants.to_vec() }
    }

    /// Returns the value of a field, such as `term`, or of a part of a field, such as `server.life`.
    pub fn value(&self, name: &str) -> Option<Value> {
        let (name, part) = name.split_once('.').unwrap_or((name, ""));
        self.fields().into_iter().find(|(field, _)| *field == name)?.1.value(part)
    }

    /// Returns whether the fact refers to an event in which a server sent, took or applied a snapshot.
    pub fn is_about_snapshot(&self) -> bool {
        matches!(
            self,
            Fact::LastAnsweredSnapshot { .. }
                | Fact::SentSnapshot { .. }
                | Fact::SentSnapshotAgain { .. }
                | Fact::SnapshotLedBack { .. }
                | Fact::RestoredSnapshot { .. }
                | Fact::AppliedSnapshot { .. }
                | Fact::SnapshotTaken { .. }
                | Fact::SnapshotApplied { .. }
                | Fact::SnapshotRestored { .. }
                | Fact::GaveSnapshot { .. }
        )
    }

    /// Returns the read of a key that the fact describes.
    pub(crate) fn read_operation(&self) -> Option<&super::ClientOperation> {
        match self {
            Fact::Read { read }
            | Fact::ReadWithoutPut { read, .. }
            | Fact::ReadWithoutAppend { read, .. }
            | Fact::ReadInWrongOrder { read, .. }
            | Fact::ReadLeadsBack { read, .. } => Some(read),
            _ => None,
        }
    }

    /// Raises the numbers of all servers in the fact by `first`. In a run with several clusters, each of them numbers
    /// its servers from 0.
    pub fn renumber(&mut self, first: usize) {
        self.fields_mut().into_iter().for_each(|field| field.renumber(first));
    }

    /// Calls `change` for each text in the fact. Implementations control some of them.
    pub fn change_texts(&mut self, mut change: impl FnMut(&mut String)) {
        self.fields_mut().into_iter().for_each(|field| field.change_texts(&mut change));
    }
}

impl References {
    /// Returns everything that these facts refer to.
    pub fn of<'a>(facts: impl IntoIterator<Item = &'a Fact>) -> References {
        let mut references = References::default();
        for (name, field) in facts.into_iter().flat_map(Fact::fields) {
            field.refer(&mut references);
            if let (true, Some(Value::Number(index))) = (name.ends_with("index"), field.value("")) {
                references.indices.insert(index);
            }
        }
        references
    }
}
