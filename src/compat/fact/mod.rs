//! Released facts, and the functions that take them.

mod kinds;

use std::fmt;

use serde::{Deserialize, Deserializer, Serialize, Serializer};

pub use self::kinds::Fact;
use super::view::{View, owned};
use super::wording::terms;
pub use super::wording::{in_language, speak_go};
use crate::base::ServerId;
use crate::cluster::{Cluster, Step};
use crate::fact::{References, Value, internal as own};
use crate::lab::Sign;

impl View for Fact {
    type Own = own::Fact;

    fn of(own: &own::Fact) -> Fact {
        own.clone().into()
    }

    fn own(&self) -> own::Fact {
        self.clone().into()
    }
}

impl Fact {
    /// Returns the name of the kind, such as `BecameLeader`. JSON contains it as `became-leader`.
    pub fn kind(&self) -> &'static str {
        self.own().kind()
    }

    /// Returns the value of a field, such as `term`, or of a part of a field, such as `server.life`.
    pub fn value(&self, name: &str) -> Option<Value> {
        self.own().value(name)
    }

    /// Returns whether the fact refers to an event in which a server sent, took or applied a snapshot.
    pub fn is_about_snapshot(&self) -> bool {
        self.own().is_about_snapshot()
    }

    /// Raises the numbers of all servers in the fact by `first`. In a run with several clusters, each of them numbers
    /// its servers from 0.
    pub fn renumber(&mut self, first: usize) {
        let mut own = self.own();
        own.renumber(first);
        *self = own.into();
    }

    /// Calls `change` for each text in the fact. Implementations control some of them.
    pub fn change_texts(&mut self, change: impl FnMut(&mut String)) {
        let mut own = self.own();
        own.change_texts(change);
        *self = own.into();
    }
}

impl fmt::Display for Fact {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.own().text(&terms()))
    }
}

impl fmt::Debug for Fact {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(&self.own(), f)
    }
}

impl Serialize for Fact {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.own().serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for Fact {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Fact, D::Error> {
        own::Fact::deserialize(deserializer).map(Fact::from)
    }
}

/// Returns the sentence of each fact.
pub fn sentences(facts: &[Fact]) -> Vec<String> {
    facts.iter().map(Fact::to_string).collect()
}

impl References {
    /// Returns everything that these facts refer to.
    pub fn of<'a>(facts: impl IntoIterator<Item = &'a Fact>) -> References {
        let facts: Vec<own::Fact> = facts.into_iter().map(Fact::own).collect();
        References::in_facts(&facts)
    }
}

impl Sign {
    /// Returns whether a finding matches. It consists of the rule, its evidence, and the path of the test.
    pub fn fits(&self, rule: &str, evidence: &[Fact], test: &str) -> bool {
        self.matches(rule, &owned(evidence), test)
    }
}

impl Cluster {
    /// Fails the check called `check` at the current time.
    ///
    /// # Errors
    /// Always, so that a scenario can write `return t.fail(…)`.
    pub fn fail<T>(&self, check: &'static str, servers: Vec<ServerId>, evidence: Vec<Fact>) -> Step<T> {
        Err(self.failure(check, servers, self.corrected(evidence.own())))
    }

    /// Checks a condition of the scenario.
    ///
    /// # Errors
    /// If `met` is false. The failed check is called `check` and has this `evidence`.
    pub fn expect(
        &self,
        met: bool,
        check: &'static str,
        servers: &[ServerId],
        evidence: impl FnOnce() -> Fact,
    ) -> Step {
        if met { Ok(()) } else { self.fail(check, servers.to_vec(), vec![evidence()]) }
    }
}
