//! Lines of a submission that explain a finding, and how a campaign keeps them.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::piece::Piece;
use crate::base::in_order;
use crate::base::{Instant, Seed};
use crate::runner::run::outcome::Finding;
use crate::sources::Listing;

/// Maximum number of characters of each text, and of locations of a finding.
const TEXT: usize = 300;
pub(in crate::runner) const MOST: usize = 4;

/// Maximum number of notes on a finding.
const NOTES: usize = 6;

/// A line of a submission, and what it has done.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Location {
    /// The file as in other places, such as `raft/raft.go`.
    pub file: String,
    /// The file from the top of its repository, such as `src/raft/raft.go`.
    pub path: String,
    /// The number of the line, from 1.
    pub line: u32,
    /// The function or type around it. Empty if there is none.
    pub function: String,
    /// The text of the line.
    pub text: String,
    /// When it has run, if that is known.
    #[serde(rename = "at_us")]
    pub at: Option<Instant>,
    /// What it has done, for people.
    pub says: String,
    /// Whether the evidence shows that this line is wrong. Otherwise, the mistake has only become visible here.
    #[serde(default, rename = "wrong")]
    pub is_wrong: bool,
    /// The lines before and after a wrong one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) around: Option<[String; 2]>,
}

impl Location {
    /// Describes a place such as `raft/raft.go:88`. Returns none unless it is a line of `listing`.
    pub fn of(listing: &Listing, place: &str, at: Option<Instant>, says: &str) -> Option<Location> {
        let line = listing.line(place)?;
        let [file, function, text, says] = [line.file, line.function, line.text.trim_end(), says].map(str::to_owned);
        Some(
            Location {
                path: listing.path_in_repository(&file),
                file,
                line: line.number,
                function,
                text,
                at,
                says,
                is_wrong: false,
                around: None,
            }
            .cleaned(),
        )
    }

    /// Returns the file and the line, such as `raft/raft.go:88`.
    pub fn place(&self) -> String {
        format!("{}:{}", self.file, self.line)
    }

    /// Marks the line as wrong.
    pub(crate) fn underline(&mut self, listing: &Listing) {
        let text = |number: u32| Some(cleaned(listing.line(&format!("{}:{number}", self.file))?.text.trim_end()));
        self.around = text(self.line - 1).zip(text(self.line + 1)).map(Into::into);
        self.is_wrong = true;
    }

    /// Shortens the texts, which a submission controls, and removes what could control a terminal.
    fn cleaned(mut self) -> Location {
        let own = [&mut self.file, &mut self.path, &mut self.function, &mut self.text, &mut self.says];
        for text in own.into_iter().chain(self.around.iter_mut().flatten()) {
            *text = cleaned(text);
        }
        self
    }
}

fn cleaned(text: &str) -> String {
    in_order(text).chars().map(|sign| if sign.is_control() && sign != '\t' { ' ' } else { sign }).take(TEXT).collect()
}

/// The locations of some findings of a campaign. The first location of each is the statement that has done wrong.
#[derive(Clone, Default, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(from = "Vec<Entry>", into = "Vec<Entry>")]
pub struct Locations(BTreeMap<Key, Found>);

/// What the search for the lines of one finding has found.
#[derive(Clone, Default, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(crate) struct Found {
    pub(crate) locations: Vec<Location>,
    /// What the servers did last. Only the campaigns of earlier releases have these.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) last_steps: Vec<Location>,
    /// What the replay has shown beyond the evidence, for people.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) notes: Vec<String>,
    /// What the first wrong step had to do, if one is known.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) duty: Option<String>,
    /// Whether no correct Raft takes that step.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) is_certain: bool,
    /// What the student has not written yet, if that is the reason for the finding.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) unwritten: Option<Piece>,
    #[serde(default, skip_serializing_if = "Search::is_complete")]
    pub(crate) search: Search,
}

/// How the search for the lines of a finding has ended.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Search {
    #[default]
    Complete,
    /// The user has interrupted the replay, or one of its steps has not ended.
    GivenUp,
    /// The replay was not the same run.
    OtherRun,
}

impl Search {
    fn is_complete(&self) -> bool {
        *self == Search::Complete
    }
}

/// Identifies a finding. Each test has other seeds.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
struct Key {
    seed: String,
    rule: String,
    place: Option<String>,
}

#[derive(Serialize, Deserialize)]
struct Entry {
    #[serde(flatten)]
    key: Key,
    #[serde(flatten)]
    found: Found,
}

impl Key {
    fn of_vet() -> Key {
        Key { seed: String::new(), rule: "go vet".to_owned(), place: None }
    }

    fn of(seed: Seed, finding: &Finding) -> Key {
        // Races that begin at the same line differ in their other one.
        let lines = crate::fact::race_in(&finding.evidence).map(|lines| lines.join(" "));
        Key { seed: seed.to_string(), rule: finding.rule.clone(), place: lines.or_else(|| finding.place.clone()) }
    }
}

impl Locations {
    /// Returns the locations of a finding of the run with this seed. They are empty if nobody has looked for them.
    pub(crate) fn of_finding(&self, seed: Seed, finding: &Finding) -> &[Location] {
        self.0.get(&Key::of(seed, finding)).map_or(&[], |found| &found.locations)
    }

    /// Returns the result of the search for a finding, or none if nobody has looked for its lines.
    pub(crate) fn found(&self, seed: Seed, finding: &Finding) -> Option<&Found> {
        self.0.get(&Key::of(seed, finding))
    }

    /// Returns whether a search for the lines of a finding has come to its end.
    pub(crate) fn has_searched(&self, seed: Seed, finding: &Finding) -> bool {
        self.found(seed, finding).is_some_and(|found| found.search != Search::GivenUp)
    }

    /// Keeps the result of a search, even if it has no locations.
    pub(crate) fn insert_found(&mut self, seed: Seed, finding: &Finding, found: Found) {
        self.0.insert(Key::of(seed, finding), found.cleaned());
    }

    /// Returns what `go vet` has found.
    pub fn vet(&self) -> &[Location] {
        self.0.get(&Key::of_vet()).map_or(&[], |found| &found.locations)
    }

    /// Keeps the first remarks of `go vet`.
    pub fn set_vet(&mut self, remarks: Vec<Location>) {
        self.keep(Key::of_vet(), remarks);
    }

    /// Adds those of `other`.
    pub fn extend(&mut self, other: Locations) {
        self.0.extend(other.0);
    }

    /// Returns whether there are none.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    fn keep(&mut self, key: Key, locations: Vec<Location>) {
        if !locations.is_empty() {
            self.0.insert(key, Found { locations, ..Found::default() }.cleaned());
        }
    }
}

impl Found {
    fn cleaned(self) -> Found {
        let clean = |locations: Vec<Location>| locations.into_iter().take(MOST).map(Location::cleaned).collect();
        let notes = self.notes.iter().take(NOTES).map(|note| cleaned(note)).collect();
        Found { locations: clean(self.locations), last_steps: clean(self.last_steps), notes, ..self }
    }
}

impl From<Vec<Entry>> for Locations {
    fn from(entries: Vec<Entry>) -> Locations {
        Locations(entries.into_iter().map(|entry| (entry.key, entry.found.cleaned())).collect())
    }
}

impl From<Locations> for Vec<Entry> {
    fn from(all: Locations) -> Vec<Entry> {
        all.0.into_iter().map(|(key, found)| Entry { key, found }).collect()
    }
}
