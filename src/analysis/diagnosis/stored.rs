//! What raftlab knows about the cause of a finding, and how a campaign stores that.

use std::collections::BTreeMap;
use std::path::Path;
use std::{fmt, fs, io};

use serde::{Deserialize, Serialize};

use super::duty::Duty;
use super::location::{Location, cleaned};
use super::piece::LabPiece;
use super::standstill::ACCOUNT_ROWS;
use crate::runner::{Finding, LOCATIONS, campaign_files};
use crate::sim::base::{Instant, Seed, ServerId};
use crate::sim::evidence::Fact;

/// Maximum numbers of locations, of values, of notes, and of the lines of a story.
const LINES: usize = 4;
const VALUES: usize = 4;
const NOTES: usize = 6;
const STORY: usize = 8;

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(from = "DiagnosisJson", into = "DiagnosisJson")]
pub(crate) struct Diagnosis {
    /// The first wrong step, if one is known.
    pub(crate) step: Option<MissedDuty>,
    /// What the student has not written yet, if that is the reason for the finding.
    pub(crate) unwritten: Option<LabPiece>,
    /// The lines of that step, and then those at which it has become visible.
    pub(crate) locations: Vec<Location>,
    /// The server that has run the first of these lines, if the replay has shown that.
    pub(crate) server: Option<ServerId>,
    /// A field whose earlier changes say more than the statements at that line, such as `nextIndex[2]`.
    pub(crate) field: Option<String>,
    /// What else the replay has shown, for people.
    pub(crate) notes: Vec<String>,
    /// A table of what has happened to one shard. It only makes sense as a whole.
    pub(crate) story: Vec<String>,
    /// What happened while the test waited in vain. It rests on no guess about the code.
    pub(crate) account: Vec<Fact>,
    /// The entry of `labs/mistakes.toml` that belongs to the missed duty or the broken rule.
    pub(crate) hint: Option<String>,
    /// Whether a wrong message from Raft to the service has reached the finding.
    pub(crate) follows_delivery: bool,
    pub(crate) search: SearchEnd,
    /// Why the copy of a crate with probes has not explained the run.
    pub(crate) without_probes: Option<String>,
    /// What the servers did last. Only the campaigns of earlier releases have these.
    pub(crate) last_steps: Vec<Location>,
}

/// A step that has not done what it had to.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct MissedDuty {
    pub(crate) duty: Duty,
    pub(crate) certainty: Certainty,
    /// Says who has done what.
    pub(crate) sentence: String,
    pub(crate) values: Vec<StepValues>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Certainty {
    /// No correct implementation takes this step.
    Proven,
    /// The finding depends on this step, but a correct implementation may take it and do the work later.
    Observed,
}

/// The values of one variable or message in a step.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(untagged)]
pub(crate) enum StepValues {
    Compared { name: String, before: String, expected: String, after: String },
    Seen { name: String, value: String },
}

impl fmt::Display for StepValues {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            StepValues::Compared { name, before, expected, after } => {
                write!(f, "  {name:9} before: {before}    expected: {expected}    after: {after}")
            }
            StepValues::Seen { name, value } => write!(f, "  {name:9} {value}"),
        }
    }
}

/// How the search for the cause of a finding has ended.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum SearchEnd {
    #[default]
    Complete,
    /// The user has interrupted the replay, it has spent its budget, or one of its steps has not ended.
    GivenUp,
    /// The replay was not the same run.
    OtherRun,
}

impl SearchEnd {
    fn is_complete(&self) -> bool {
        *self == SearchEnd::Complete
    }
}

impl Diagnosis {
    pub(crate) const UNKNOWN: Diagnosis = Diagnosis {
        step: None,
        unwritten: None,
        locations: Vec::new(),
        server: None,
        field: None,
        notes: Vec::new(),
        story: Vec::new(),
        account: Vec::new(),
        hint: None,
        follows_delivery: false,
        search: SearchEnd::Complete,
        without_probes: None,
        last_steps: Vec::new(),
    };

    /// Returns a diagnosis of which only the lines are known.
    pub(crate) fn at(locations: &[Location]) -> Diagnosis {
        Diagnosis { locations: locations.to_vec(), ..Diagnosis::UNKNOWN }
    }

    pub(crate) fn is_proven(&self) -> bool {
        self.step.as_ref().is_some_and(|step| step.certainty == Certainty::Proven)
    }

    /// Returns when the first wrong step has happened.
    pub(crate) fn wrong_at(&self) -> Option<Instant> {
        self.step.as_ref().and(self.locations.first()?.at)
    }

    /// Returns the facts that a report shows. The account replaces those that only list the tester's looks and attempts.
    pub(crate) fn shown_facts<'a>(&'a self, finding: &'a Finding) -> impl Iterator<Item = &'a Fact> {
        let is_replaced =
            |fact: &Fact| !self.account.is_empty() && matches!(fact, Fact::Attempt { .. } | Fact::TermsRose { .. });
        finding.evidence.iter().filter(move |fact| !is_replaced(fact)).chain(&self.account)
    }

    /// Returns the values of the wrong step, the notes, and the story.
    pub(crate) fn details(&self) -> impl Iterator<Item = String> {
        let values = self.step.iter().flat_map(|step| &step.values).map(StepValues::to_string);
        values.chain(self.notes.iter().chain(&self.story).cloned())
    }

    /// Returns the sentence about the wrong step, and then the details.
    pub(crate) fn why(&self) -> Vec<String> {
        self.step.iter().map(|step| step.sentence.clone()).chain(self.details()).collect()
    }

    /// Shortens all texts, which a submission can control.
    fn cleaned(mut self) -> Diagnosis {
        for locations in [&mut self.locations, &mut self.last_steps] {
            *locations = locations.drain(..).take(LINES).map(Location::cleaned).collect();
        }
        self.notes.truncate(NOTES);
        self.story.truncate(STORY);
        self.account.truncate(ACCOUNT_ROWS);
        self.account.iter_mut().for_each(|fact| fact.change_texts(|text| *text = cleaned(text)));
        let mut texts: Vec<&mut String> =
            self.notes.iter_mut().chain(&mut self.story).chain(&mut self.hint).chain(&mut self.field).collect();
        if let Some(MissedDuty { sentence, values, .. }) = &mut self.step {
            values.truncate(VALUES);
            texts.push(sentence);
            for row in values {
                match row {
                    StepValues::Compared { name, before, expected, after } => {
                        texts.extend([name, before, expected, after])
                    }
                    StepValues::Seen { name, value } => texts.extend([name, value]),
                }
            }
        }
        for text in texts {
            *text = cleaned(text);
        }
        self
    }
}

/// A diagnosis as all releases store it. Its notes are the whole text, and `values` repeats those that follow the first.
#[derive(Serialize, Deserialize)]
struct DiagnosisJson {
    locations: Vec<Location>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    server: Option<ServerId>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    field: Option<String>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    last_steps: Vec<Location>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    notes: Vec<String>,
    /// Number of last notes that are the story.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    story: Option<usize>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    account: Vec<Fact>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    duty: Option<String>,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    is_certain: bool,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    follows_delivery: bool,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    values: Vec<StepValues>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    hint: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    unwritten: Option<LabPiece>,
    #[serde(default, skip_serializing_if = "SearchEnd::is_complete")]
    search: SearchEnd,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    without_probes: Option<String>,
}

impl From<Diagnosis> for DiagnosisJson {
    fn from(diagnosis: Diagnosis) -> DiagnosisJson {
        let notes = diagnosis.why();
        let story = Some(diagnosis.story.len()).filter(|lines| *lines > 0);
        let is_certain = diagnosis.is_proven();
        let Diagnosis {
            step,
            unwritten,
            locations,
            server,
            field,
            account,
            hint,
            follows_delivery,
            search,
            without_probes,
            last_steps,
            ..
        } = diagnosis;
        let duty = step.as_ref().map(|step| step.duty.name().to_owned());
        let values = step.map(|step| step.values).unwrap_or_default();
        DiagnosisJson {
            locations,
            server,
            field,
            last_steps,
            notes,
            story,
            account,
            duty,
            is_certain,
            follows_delivery,
            values,
            hint,
            unwritten,
            search,
            without_probes,
        }
    }
}

impl From<DiagnosisJson> for Diagnosis {
    fn from(stored: DiagnosisJson) -> Diagnosis {
        let DiagnosisJson {
            locations,
            server,
            field,
            last_steps,
            mut notes,
            story,
            account,
            duty,
            is_certain,
            follows_delivery,
            values,
            hint,
            unwritten,
            search,
            without_probes,
        } = stored;
        let story = notes.split_off(notes.len().saturating_sub(story.unwrap_or(0)));
        let mut step = None;
        // The duty of a later release is unknown. Its notes still say everything.
        if let Some(duty) = duty.as_deref().and_then(Duty::named)
            && values.len() < notes.len()
        {
            let sentence = notes.remove(0);
            notes.drain(..values.len());
            let certainty = if is_certain { Certainty::Proven } else { Certainty::Observed };
            step = Some(MissedDuty { duty, certainty, sentence, values });
        }
        Diagnosis {
            step,
            unwritten,
            locations,
            server,
            field,
            notes,
            story,
            account,
            hint,
            follows_delivery,
            search,
            without_probes,
            last_steps,
        }
        .cleaned()
    }
}

/// The locations of some findings of a campaign. The first location of each is that of its first wrong step.
#[derive(Clone, Default, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(from = "Vec<StoredDiagnosis>", into = "Vec<StoredDiagnosis>")]
pub struct Diagnoses(BTreeMap<FindingKey, Diagnosis>);

/// Identifies a finding. Each test has other seeds.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
struct FindingKey {
    seed: String,
    rule: String,
    place: Option<String>,
}

#[derive(Serialize, Deserialize)]
struct StoredDiagnosis {
    #[serde(flatten)]
    key: FindingKey,
    #[serde(flatten)]
    diagnosis: Diagnosis,
}

impl FindingKey {
    fn of_vet() -> FindingKey {
        FindingKey { seed: String::new(), rule: "go vet".to_owned(), place: None }
    }

    fn of_course() -> FindingKey {
        FindingKey { seed: String::new(), rule: "go test".to_owned(), place: None }
    }

    fn of(seed: Seed, finding: &Finding) -> FindingKey {
        // Races that begin at the same line differ in their other one.
        let lines = crate::sim::evidence::race_in(&finding.evidence).map(|lines| lines.join(" "));
        FindingKey {
            seed: seed.to_string(),
            rule: finding.rule.clone(),
            place: lines.or_else(|| finding.place.clone()),
        }
    }
}

impl Diagnoses {
    /// Returns those in the directory of a campaign. A missing or damaged file has none, because they can be computed again.
    pub(crate) fn read(folder: &Path) -> Diagnoses {
        fs::read(folder.join(LOCATIONS)).ok().and_then(|text| serde_json::from_slice(&text).ok()).unwrap_or_default()
    }

    /// Adds these to the ones in the directory of a campaign.
    pub(crate) fn add_to(&self, folder: &Path) -> io::Result<()> {
        if self.is_empty() {
            return Ok(());
        }
        let mut all = Diagnoses::read(folder);
        all.extend(self.clone());
        all.write(folder)
    }

    /// Replaces the ones in the directory of a campaign.
    pub(crate) fn write(&self, folder: &Path) -> io::Result<()> {
        let own = campaign_files(folder);
        if self.is_empty() {
            return own.remove(LOCATIONS);
        }
        own.write(LOCATIONS, &serde_json::to_vec(self).map_err(io::Error::other)?)
    }

    /// Returns the line at which each diagnosis begins.
    pub(crate) fn first_locations(&self) -> impl Iterator<Item = &Location> {
        self.0.values().filter_map(|diagnosis| diagnosis.locations.first())
    }

    /// Returns the locations of a finding of the run with this seed. They are empty if nobody has looked for them.
    pub(crate) fn of_finding(&self, seed: Seed, finding: &Finding) -> &[Location] {
        self.diagnosis(seed, finding).map_or(&[], |diagnosis| &diagnosis.locations)
    }

    /// Returns none if nobody has looked for the cause of the finding.
    pub(crate) fn diagnosis(&self, seed: Seed, finding: &Finding) -> Option<&Diagnosis> {
        self.0.get(&FindingKey::of(seed, finding))
    }

    /// Returns whether a search for the cause of a finding has come to its end.
    pub(crate) fn has_searched(&self, seed: Seed, finding: &Finding) -> bool {
        self.diagnosis(seed, finding).is_some_and(|diagnosis| diagnosis.search != SearchEnd::GivenUp)
    }

    /// Keeps the result of a search, even if it has no locations.
    pub(crate) fn add_diagnosis(&mut self, seed: Seed, finding: &Finding, diagnosis: Diagnosis) {
        self.0.insert(FindingKey::of(seed, finding), diagnosis.cleaned());
    }

    /// Returns what `go vet` has found.
    pub fn vet(&self) -> &[Location] {
        self.0.get(&FindingKey::of_vet()).map_or(&[], |diagnosis| &diagnosis.locations)
    }

    /// Keeps the first remarks of `go vet`.
    pub fn set_vet(&mut self, remarks: Vec<Location>) {
        if !remarks.is_empty() {
            self.0.insert(FindingKey::of_vet(), Diagnosis::at(&remarks).cleaned());
        }
    }

    /// Returns the first lines that make the course's own command fail, whatever the runs do.
    pub(crate) fn course_errors(&self) -> &[Location] {
        self.0.get(&FindingKey::of_course()).map_or(&[], |diagnosis| &diagnosis.locations)
    }

    pub(crate) fn set_course_errors(&mut self, errors: &[Location]) {
        if !errors.is_empty() {
            self.0.insert(FindingKey::of_course(), Diagnosis::at(errors).cleaned());
        }
    }

    /// Adds those of `other`.
    pub fn extend(&mut self, other: Diagnoses) {
        self.0.extend(other.0);
    }

    /// Returns whether there are none.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

impl From<Vec<StoredDiagnosis>> for Diagnoses {
    fn from(entries: Vec<StoredDiagnosis>) -> Diagnoses {
        Diagnoses(entries.into_iter().map(|entry| (entry.key, entry.diagnosis)).collect())
    }
}

impl From<Diagnoses> for Vec<StoredDiagnosis> {
    fn from(all: Diagnoses) -> Vec<StoredDiagnosis> {
        all.0.into_iter().map(|(key, diagnosis)| StoredDiagnosis { key, diagnosis }).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(json: &str) -> Diagnosis {
        serde_json::from_str(json).expect("it is a diagnosis")
    }

    #[test]
    fn stored_form_keeps_the_whole_text() {
        let values = vec![StepValues::Seen { name: "request".to_owned(), value: "term 2".to_owned() }];
        let step =
            MissedDuty { duty: Duty::VoteOnce, certainty: Certainty::Proven, sentence: "S0 did".to_owned(), values };
        let (notes, story) = (vec!["then".to_owned()], vec!["shard 1".to_owned()]);
        let diagnosis = Diagnosis { step: Some(step), notes, story, ..Diagnosis::UNKNOWN };
        let json = serde_json::to_string(&diagnosis).expect("it can be written");
        assert!(
            json.contains(r#""notes":["S0 did","  request   term 2","then","shard 1"],"story":1,"duty":"vote once""#),
            "{json}"
        );
        assert_eq!(read(&json), diagnosis);
    }

    #[test]
    fn other_releases_lose_no_note() {
        for duty in ["vote once", "a later duty"] {
            let diagnosis = read(&format!(r#"{{"locations": [], "notes": ["S0 did", "  a row"], "duty": "{duty}"}}"#));
            assert_eq!(diagnosis.why(), ["S0 did", "  a row"]);
            assert_eq!(diagnosis.step.is_some(), duty == "vote once");
        }
    }
}
