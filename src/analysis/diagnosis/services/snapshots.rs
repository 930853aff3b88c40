//! Finds the lines behind a snapshot of a service that is not taken, not complete, or not restored.

use crate::analysis::diagnosis::explainer::StepLocator;
use crate::analysis::diagnosis::location::Location;
use crate::analysis::diagnosis::stored::Diagnosis;
use crate::lang::source::SourceLine;
use crate::runner::ReplicaDifference;
use crate::sim::base::{Instant, OrderBy as _, ServerId, SourceLocation};
use crate::sim::trace::GoroutineWork;

/// The names under which a service can ask for the size of Raft's state, and its limit in the skeletons.
const SIZES: [&str; 5] = ["RaftStateSize", "PersistBytes", "maxraftstate", "state_len", "max_raft_state"];

impl<'a> StepLocator<'a> {
    /// Returns the lines of the service that have run, and that pass a test.
    fn executed(&self, test: impl Fn(&SourceLine<'a>) -> bool) -> Vec<SourceLine<'a>> {
        let places = self.service.into_iter().flat_map(|record| &record.paths.places);
        let mut lines: Vec<_> = places.filter_map(|place| self.line(place)).filter(|line| test(line)).collect();
        lines.order_by_key(|line| (line.file, line.number));
        lines
    }

    /// Returns the lines that have encoded what a decoder reads. Only the one function in its file that encodes can be it.
    fn encoders_for(&self, decoder: &SourceLine<'_>) -> Vec<SourceLine<'a>> {
        let lines = self.executed(|line| line.encodes() && line.file == decoder.file);
        if lines.iter().all(|line| line.is_in_function_of(&lines[0])) { lines } else { vec![] }
    }

    /// Returns the step in which a snapshot has lost a field, unless that is its decoder.
    pub(super) fn lost_in_snapshot(&self, difference: &ReplicaDifference<'_>) -> Option<Location> {
        let (settled, through, decoder) = difference.after_snapshot()?;
        let Some(decoder) = decoder.first() else {
            if self.service?.paths.installed.contains(&(settled.server, through)) {
                // raftlab has seen no decoder run, so the last condition has probably skipped the snapshot.
                let path = self.path_of(settled.server, GoroutineWork::Entry(through));
                let says = format!("this was the last condition for the snapshot through index {through}");
                let took = format!("the service took the snapshot through index {through} from Raft");
                let condition = self.at_last(&path, SourceLine::compares, settled.at, &says);
                return condition.or_else(|| self.at_taker(settled.at, &took));
            }
            let (_, writer) = difference.sides.iter().find(|(_, change)| change.is_some())?;
            let says =
                format!("this function started {} with a saved snapshot through index {through}", settled.server);
            return self.at_constructor(Some((*writer)?.statement.first()?.dir()), &says);
        };
        let field = difference.path.split(['.', '[']).nth(1)?;
        let decoder = self.line(decoder)?;
        let encoders = self.encoders_for(&decoder);
        // A function can also copy the fields into a struct, and encode that.
        let last = encoders.last().filter(|_| encoders.len() < decoder.owner.decodes)?;
        let is_use = |line: &SourceLine<'_>| line.function == last.function && line.names_field(field);
        if !self.executed(is_use).is_empty() {
            return None;
        }
        self.at_place(
            &last.telling_location(),
            None,
            &format!("this function encoded the snapshot, and did not use {field}"),
        )
    }

    /// Returns the encoder of a snapshot if the function at this place decodes one. With `if_shorter`, it must write fewer values.
    pub(in crate::analysis::diagnosis) fn at_encoder(
        &self,
        decoder: &SourceLocation,
        if_shorter: bool,
    ) -> Option<Location> {
        let decoder = self.line(decoder).filter(|line| line.owner.decodes > 0)?;
        let encoders = self.encoders_for(&decoder);
        let values: usize = encoders.iter().map(|line| line.syntax.encodes).sum();
        let last = encoders.last().filter(|_| !if_shorter || values < decoder.owner.decodes)?;
        self.at_place(
            &last.telling_location(),
            None,
            &format!("this function encoded what {} decodes", decoder.function),
        )
    }

    /// Returns the line that decides when to take a snapshot.
    pub(super) fn snapshot_decision(&self, server: ServerId, at: Instant) -> Option<Diagnosis> {
        let has_compacted = self.service?.paths.compacted.iter().any(|life| life.server == server);
        let checks = self.executed(|line| line.compares() && SIZES.iter().any(|name| line.names_field(name)));
        let note = (!has_compacted).then(|| format!("raftlab has seen no snapshot from the service of {server}"));
        let line = match checks.first() {
            Some(check) => {
                self.at_place(&check.telling_location(), None, "this line tests the size of Raft's state, or its limit")
            }
            None if has_compacted => None,
            None => self.at_taker(at, "the service takes the commands here that make the log grow"),
        };
        Some(Diagnosis::UNKNOWN.note(note).line(line))
    }
}
