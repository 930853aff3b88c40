//! Records which statement changes a field. It compares the field's memory at each probe, so it also sees a change through
//! another name, or by a library.

use std::collections::VecDeque;
use std::ops::Range;

use super::values::ProbeHit;
use crate::lang::debugger::{
    FieldPath, FieldPresence, FieldWrite, Notation, PathSegment, ProbeEvent, QueryResult, RecordedValue, WriteContext,
    brief, describe_change,
};
use crate::lang::go::inspect::{NoPart, ReadLimits, TypedAddress, ValueReader};
use crate::sim::base::SourceLocation;

/// Of a larger field, only the beginning and the end are compared.
const LIMITS: ReadLimits = ReadLimits { elements: 50_000, values: 500_000 };

pub(super) struct FieldChangeRecorder {
    watched: Vec<TracedField>,
    pub(super) changes: VecDeque<FieldWrite>,
    capacity: usize,
    is_cut: bool,
    is_stopped: bool,
}

/// A field in one of the structs that can have it.
#[derive(Default)]
struct TracedField {
    root_name: String,
    parts: Vec<PathSegment>,
    root: Option<TypedAddress>,
    /// None while it does not exist.
    value: Option<RecordedValue>,
    /// The memory on which that depends, and a copy of it.
    ranges: Vec<Range<usize>>,
    bytes: Vec<u8>,
    lookup: FieldPresence,
}

impl FieldChangeRecorder {
    pub(super) fn new(paths: &[FieldPath], capacity: usize) -> FieldChangeRecorder {
        let mut watched = Vec::new();
        for (field, path) in paths.iter().enumerate() {
            for root_name in path.roots.iter().cloned() {
                let lookup = FieldPresence { field, ..FieldPresence::default() };
                watched.push(TracedField { root_name, parts: path.parts.clone(), lookup, ..TracedField::default() });
            }
        }
        FieldChangeRecorder { watched, changes: VecDeque::new(), capacity, is_cut: false, is_stopped: false }
    }

    /// A struct is known from the statement that makes it, or else from the first function that gets it.
    pub(super) fn find_roots(&mut self, probe: &mut ProbeHit<'_>, context: &dyn Fn() -> WriteContext) {
        let event = probe.site.event;
        for watched in self.watched.iter_mut().filter(|_| !self.is_stopped) {
            if event != ProbeEvent::Enters && (event != ProbeEvent::Sets || watched.root.is_some()) {
                continue;
            }
            let Some(root) = probe.root(&watched.root_name).filter(|root| Some(*root) != watched.root) else {
                continue;
            };
            watched.root = Some(root);
            watched.read(probe.arguments.memory, probe.reader);
            if watched.value.is_some() {
                let text = format!("begins as {}", brief(watched.value.as_ref(), Notation::Go));
                let stack = Vec::from_iter((event == ProbeEvent::Sets).then(|| probe.site.place.clone()));
                self.changes.push_back(FieldWrite { context: context(), field: watched.lookup.field, text, stack });
            }
        }
    }

    /// `writer` returns the statement that has run since the last look.
    pub(super) fn look(
        &mut self,
        memory: &[u8],
        reader: &mut ValueReader,
        writer: &dyn Fn() -> (WriteContext, Vec<SourceLocation>),
    ) {
        for watched in self.watched.iter_mut().filter(|watched| !self.is_stopped && watched.may_have_changed(memory)) {
            let before = watched.read(memory, reader);
            if before != watched.value {
                let (context, stack) = writer();
                let text = describe_change(before.as_ref(), watched.value.as_ref(), Notation::Go);
                self.changes.push_back(FieldWrite { context, field: watched.lookup.field, text, stack });
            }
        }
        while self.changes.len() > self.capacity {
            self.changes.pop_front();
            self.is_cut = true;
        }
    }

    pub(super) fn stop(&mut self) {
        self.is_stopped = true;
    }

    pub(super) fn finish(&mut self, record: &mut QueryResult) {
        record.changes.extend(self.changes.drain(..));
        record.is_cut |= self.is_cut;
        record
            .lookups
            .extend(self.watched.drain(..).filter(|watched| watched.root.is_some()).map(|watched| watched.lookup));
    }
}

impl TracedField {
    fn may_have_changed(&self, memory: &[u8]) -> bool {
        let mut copy = &self.bytes[..];
        self.ranges.iter().any(|range| copy.split_off(..range.len()) != memory.get(range.clone()))
    }

    /// Returns the previous value.
    fn read(&mut self, memory: &[u8], reader: &mut ValueReader) -> Option<RecordedValue> {
        reader.ranges.clear();
        let value = self.find(memory, reader).map(|variable| reader.read(memory, variable, LIMITS));
        self.lookup.is_found |= value.is_some();
        self.lookup.is_unread |= value == Some(RecordedValue::Unread);
        self.ranges.clear();
        self.bytes.clear();
        for range in reader.ranges.drain(..).filter(|range| range.end <= memory.len()) {
            // Many pointers can lead to the same large value.
            if self.bytes.len() < memory.len() {
                self.bytes.extend_from_slice(&memory[range.clone()]);
                self.ranges.push(range);
            }
        }
        std::mem::replace(&mut self.value, value)
    }

    fn find(&mut self, memory: &[u8], reader: &mut ValueReader) -> Option<TypedAddress> {
        let mut variable = self.root?;
        for part in &self.parts {
            variable = match part {
                PathSegment::Element(key) => reader.element(memory, variable, key)?,
                PathSegment::Field(name) => match reader.field(memory, variable, name) {
                    Ok(field) => field,
                    Err(NoPart::Absent) => return None,
                    Err(NoPart::Fields(names)) => {
                        self.lookup.unknown = Some((name.clone(), names));
                        return None;
                    }
                },
            };
        }
        Some(variable)
    }
}
