//! Decides whether two findings are the same problem. Reports, "fixed", searches, the gate, shrinking and grading all ask here.
//!
//! Lines move with every edit, so an identity has functions instead, wherever they are known.

use super::duty::Duty;
use super::location::Location;
use super::piece::LabPiece;
use super::stored::{Certainty, Diagnosis};
use crate::lang::source::MovedCode;
use crate::runner::Finding;
use crate::sim::base::SourceLocation;
use crate::sim::evidence::Fact;

#[derive(Clone, Copy, Debug)]
pub(crate) struct ProblemId<'a> {
    finding: &'a Finding,
    diagnosis: &'a Diagnosis,
}

/// The code that a panic or a race names itself.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum PanicOrRaceSite<'a> {
    Function(&'a str),
    /// The place of a panic whose function is unknown.
    Line(&'a str),
}

impl<'a> ProblemId<'a> {
    /// Returns the identity of a finding whose cause nobody has looked for.
    pub(crate) fn of(finding: &'a Finding) -> ProblemId<'a> {
        ProblemId::with(finding, const { &Diagnosis::UNKNOWN })
    }

    pub(crate) fn with(finding: &'a Finding, diagnosis: &'a Diagnosis) -> ProblemId<'a> {
        ProblemId { finding, diagnosis }
    }

    /// Returns whether nothing shows that both are different problems.
    pub(crate) fn can_be(self, other: ProblemId<'_>) -> bool {
        if self.unwritten().is_some() || other.unwritten().is_some() {
            return self.unwritten() == other.unwritten();
        }
        let has_same_symptom = self.has_same_demand(other) && self.shares_site(other);
        self.shares_step(other) || self.shares_mistake(other) || self.shares_wait(other) || has_same_symptom
    }

    /// Returns whether calls hang in the same function for unknown reasons. Each test notices that with another check, and
    /// each run ends at another line of the loop that retries.
    fn shares_wait(self, other: ProblemId<'_>) -> bool {
        let hangs = |id: ProblemId<'_>| id.finding.has_open_call() && id.diagnosis.step.is_none();
        let (Some(own), Some(theirs)) = (self.diagnosis.locations.first(), other.diagnosis.locations.first()) else {
            return false;
        };
        hangs(self) && hangs(other) && own.is_in_function_of(theirs)
    }

    /// Returns whether both have a wrong step in different functions, and these are proven or miss different duties.
    pub(crate) fn has_other_cause(self, other: ProblemId<'_>) -> bool {
        let (Some((duty, _, own)), Some((other_duty, _, theirs))) = (self.step(), other.step()) else { return false };
        let are_proven = self.diagnosis.is_proven() && other.diagnosis.is_proven();
        !own.is_in_function_of(theirs) && (are_proven || duty != other_duty)
    }

    /// Returns whether a `later` finding has everything by which this problem is named. Unlike [`ProblemId::can_be`], this
    /// is enough to tell a student that the problem is still there.
    pub(crate) fn recurs_in(self, later: ProblemId<'_>) -> bool {
        if self.unwritten().is_some() || later.unwritten().is_some() {
            return self.unwritten() == later.unwritten();
        }
        let has_function = self.functions().next().is_none_or(|own| later.functions().any(|theirs| theirs == own));
        let has_same_symptom = self.has_same_demand(later)
            && self.shares_site(later)
            && has_function
            && self.finding.variable() == later.finding.variable();
        let Some((duty, _, own)) = self.step() else { return has_same_symptom };
        let Some((later_duty, _, theirs)) = later.step() else { return false };
        if !own.is_in_function_of(theirs) {
            return false;
        }
        if self.diagnosis.is_proven() && later.diagnosis.is_proven() {
            return duty == later_duty;
        }
        has_same_symptom || duty == later_duty && own.text == theirs.text
    }

    /// Returns the function with the wrong step, if that is known.
    pub(crate) fn function_of_step(self) -> Option<&'a str> {
        let (_, _, location) = self.step()?;
        (!location.function.is_empty()).then_some(&location.function)
    }

    /// Returns names that stay the same after an edit elsewhere, such as `panic in restore`. A race without any lock has two.
    pub(crate) fn names(self) -> Vec<String> {
        let rule = &self.finding.rule;
        if let Some(duty) = self.finding.missed_duty() {
            return vec![format!("{rule} ({duty})")];
        }
        let names: Vec<String> = self.functions().map(|function| format!("{rule} in {function}")).collect();
        if names.is_empty() { vec![rule.clone()] } else { names }
    }

    /// Returns the function in one of these names, if it has one.
    pub(crate) fn function_in(name: &str) -> Option<&str> {
        name.strip_prefix("panic in ").or_else(|| name.strip_prefix("data race in "))
    }

    /// Returns what becomes of one of these names if the code of its function moves.
    pub(crate) fn name_after(name: &str, MovedCode { from, to }: &MovedCode) -> Option<String> {
        let function = ProblemId::function_in(name).filter(|function| *function == from.name)?;
        Some(name.strip_suffix(function)?.to_owned() + &to.name)
    }

    /// Returns the function that has panicked, or those that lack the lock in a race.
    pub(crate) fn functions(self) -> impl Iterator<Item = &'a str> {
        self.sites().into_iter().filter_map(|site| match site {
            PanicOrRaceSite::Function(function) => Some(function),
            PanicOrRaceSite::Line(_) => None,
        })
    }

    fn has_same_demand(self, other: ProblemId<'_>) -> bool {
        // A check ends the run that `test` plays to its time limit.
        let is_hang =
            |id: ProblemId<'_>| id.finding.evidence.iter().any(|fact| matches!(fact, Fact::NothingNew { .. }));
        if is_hang(self) && is_hang(other) && self.finding.is_ended_hang() != other.finding.is_ended_hang() {
            return true;
        }
        self.finding.rule == other.finding.rule && self.finding.missed_duty() == other.finding.missed_duty()
    }

    pub(crate) fn unwritten(self) -> Option<LabPiece> {
        self.diagnosis.unwritten
    }

    fn step(self) -> Option<(Duty, Certainty, &'a Location)> {
        let step = self.diagnosis.step.as_ref()?;
        Some((step.duty, step.certainty, self.diagnosis.locations.first()?))
    }

    /// A common line alone proves nothing: two mistakes can become visible there.
    fn shares_step(self, other: ProblemId<'_>) -> bool {
        let (Some((duty, certainty, own)), Some((other_duty, other_certainty, theirs))) = (self.step(), other.step())
        else {
            return false;
        };
        let is_proven = certainty == Certainty::Proven && other_certainty == Certainty::Proven;
        duty == other_duty && own.is_in_function_of(theirs) && (is_proven || own.line == theirs.line)
    }

    /// Returns whether both begin with the same known mistake at one line, such as a field that gob leaves out.
    fn shares_mistake(self, other: ProblemId<'_>) -> bool {
        let mistake =
            |id: ProblemId<'_>| id.diagnosis.hint.clone().zip(id.diagnosis.locations.first().map(Location::location));
        mistake(self).is_some() && mistake(self) == mistake(other)
    }

    fn shares_site(self, other: ProblemId<'_>) -> bool {
        let (own, theirs) = (self.sites(), other.sites());
        let can_be_one = |one: &PanicOrRaceSite<'_>, other: &PanicOrRaceSite<'_>| match (one, other) {
            // A line can be in any function. A panic without a line is in none of the student's.
            (PanicOrRaceSite::Function(_), PanicOrRaceSite::Line(place))
            | (PanicOrRaceSite::Line(place), PanicOrRaceSite::Function(_)) => SourceLocation::parse(place).line > 0,
            _ => one == other,
        };
        own.is_empty() || theirs.is_empty() || own.iter().any(|one| theirs.iter().any(|other| can_be_one(one, other)))
    }

    fn sites(self) -> Vec<PanicOrRaceSite<'a>> {
        match self.finding.evidence.first() {
            Some(Fact::Panicked { place, .. }) => {
                // A run in Rust does not know its functions, but the sources do.
                let is_at_place = |line: &&Location| place.contains(&line.location()) && !line.function.is_empty();
                let located = self.diagnosis.locations.iter().find(is_at_place).map(|line| &line.function);
                let function = self.finding.function.as_ref().or(located);
                vec![function.map_or(PanicOrRaceSite::Line(place), |function| PanicOrRaceSite::Function(function))]
            }
            Some(Fact::DataRace { .. }) => {
                unprotected(&self.finding.evidence).into_iter().map(PanicOrRaceSite::Function).collect()
            }
            _ => vec![],
        }
    }
}

/// Returns the functions of the accesses without a lock. If both hold one, these locks differ, and either can be wrong.
fn unprotected(race: &[Fact]) -> Vec<&str> {
    let mut sides: Vec<(&str, bool)> = Vec::new();
    for fact in race {
        if let Fact::Accessed { function, .. } = fact {
            sides.push((function, fact.is_unprotected_in(race)));
        }
    }
    if sides.iter().any(|(_, lacks_lock)| *lacks_lock) {
        sides.retain(|(_, lacks_lock)| *lacks_lock);
    }
    sides.dedup();
    sides.into_iter().map(|(function, _)| function).collect()
}

#[cfg(test)]
mod tests {
    use super::super::stored::MissedDuty;
    use super::*;

    fn panic(place: &str, function: Option<&str>) -> Finding {
        let fact = Fact::Panicked {
            who: "S0.1".to_owned(),
            restarted: false,
            place: place.to_owned(),
            message: String::new(),
        };
        Finding { function: function.map(str::to_owned), ..Finding::new("panic", vec![fact]) }
    }

    fn race(variable: &str, sides: [(&str, bool); 2]) -> Finding {
        let access = |(function, has_lock): (&str, bool)| Fact::Accessed {
            writes: true,
            encodes: false,
            place: String::new(),
            function: function.to_owned(),
            locks: if has_lock { vec!["mu".to_owned()] } else { vec![] },
        };
        let [one, other] = sides.map(access);
        Finding::new("data race", vec![Fact::DataRace { variable: variable.to_owned() }, one, other])
    }

    fn step(duty: Duty, certainty: Certainty, function: &str, line: u32) -> Diagnosis {
        let location = serde_json::json!({ "file": "a.go", "path": "", "line": line, "function": function, "text": "", "says": "" });
        let locations = vec![serde_json::from_value(location).expect("it is a location")];
        let step = MissedDuty { duty, certainty, sentence: String::new(), values: vec![] };
        Diagnosis { step: Some(step), locations, ..Diagnosis::UNKNOWN }
    }

    fn are_one(one: &Finding, other: &Finding) -> bool {
        ProblemId::of(one).can_be(ProblemId::of(other))
    }

    #[test]
    fn calls_that_wait_in_one_function_are_one_problem() {
        let (client, called) = (crate::sim::base::ClientId::new(0), Default::default());
        let open = Fact::CallNotReturned { client, operation: "Get".to_owned(), key: "k".to_owned(), called };
        let [slow, stuck] = ["time limit", "open call"].map(|rule| Finding::new(rule, vec![open.clone()]));
        let wait = |function, line| Diagnosis { step: None, ..step(Duty::Save, Certainty::Observed, function, line) };
        let shares = |other, function, line| {
            ProblemId::with(&slow, &wait("Get", 5)).shares_wait(ProblemId::with(other, &wait(function, line)))
        };
        assert!(shares(&stuck, "Get", 5) && shares(&stuck, "Get", 6));
        assert!(!shares(&stuck, "Put", 16));
        assert!(!shares(&Finding::new("count", vec![]), "Get", 5));
    }

    #[test]
    fn panics_in_two_functions_are_two_problems() {
        assert!(are_one(&panic("a.go:1", Some("restore")), &panic("a.go:7", Some("restore"))));
        assert!(!are_one(&panic("a.go:1", Some("restore")), &panic("a.go:1", Some("Snapshot"))));
        assert!(!are_one(&panic("a.rs:1:1", None), &panic("a.rs:2:1", None)));
        // Results of earlier releases have no function.
        assert!(are_one(&panic("a.go:1", None), &panic("a.go:2", Some("restore"))));
    }

    #[test]
    fn races_are_one_if_they_share_the_access_without_a_lock() {
        let first = race("term", [("GetState", false), ("vote", true)]);
        assert!(are_one(&first, &race("role", [("lead", true), ("GetState", false)])));
        assert!(!are_one(&first, &race("term", [("Start", false), ("vote", true)])));
        assert_eq!(ProblemId::of(&first).names(), ["data race in GetState"]);
    }

    #[test]
    fn different_duties_in_different_functions_are_never_one_problem() {
        let finding = Finding::new("one", vec![]);
        let proven = step(Duty::Save, Certainty::Proven, "vote", 5);
        let differs = |other| ProblemId::with(&finding, &proven).has_other_cause(ProblemId::with(&finding, &other));
        assert!(differs(step(Duty::SendHeartbeats, Certainty::Observed, "beat", 9)));
        assert!(!differs(step(Duty::SendHeartbeats, Certainty::Observed, "vote", 9)));
        assert!(!differs(Diagnosis::UNKNOWN));
    }

    #[test]
    fn problem_only_recurs_with_its_step_and_its_function() {
        let finding = Finding::new("durable before visible", vec![]);
        let proven = |duty, function| step(duty, Certainty::Proven, function, 5);
        let recurs = |own, later| ProblemId::with(&finding, &own).recurs_in(ProblemId::with(&finding, &later));
        assert!(recurs(proven(Duty::Save, "vote"), proven(Duty::Save, "vote")));
        assert!(!recurs(proven(Duty::Save, "vote"), proven(Duty::Save, "campaign")));
        assert!(!recurs(proven(Duty::Save, "vote"), proven(Duty::VoteOnce, "vote")));
        assert!(!recurs(proven(Duty::Save, "vote"), Diagnosis::UNKNOWN));
        assert!(recurs(Diagnosis::UNKNOWN, proven(Duty::Save, "vote")));
    }

    #[test]
    fn different_rules_need_a_common_step() {
        let (one, other) = (Finding::new("heartbeat rate", vec![]), Finding::new("one", vec![]));
        let share = |own, theirs| ProblemId::with(&one, &own).can_be(ProblemId::with(&other, &theirs));
        let observed = |duty, line| step(duty, Certainty::Observed, "beat", line);
        let proven = |function, line| step(Duty::Save, Certainty::Proven, function, line);
        assert!(!share(observed(Duty::SendHeartbeats, 5), observed(Duty::WaitBetweenHeartbeats, 5)));
        assert!(!share(observed(Duty::SendHeartbeats, 5), observed(Duty::SendHeartbeats, 6)));
        assert!(share(observed(Duty::SendHeartbeats, 5), observed(Duty::SendHeartbeats, 5)));
        assert!(share(proven("vote", 5), proven("vote", 6)) && !share(proven("vote", 5), proven("append", 9)));
    }
}
