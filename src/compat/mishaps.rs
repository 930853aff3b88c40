//! The recorder that reports released faults.

use super::net::{Fault, NetworkRule};
use crate::net::rules::single_call;
use crate::net::{Fate, Message};

/// Reports each mishap of a call as the fault that causes it again.
pub struct MishapRecorder<F>(single_call::MishapRecorder<F>);

impl<F: Fn(Fault)> MishapRecorder<F> {
    /// Creates a rule that calls `report` for each mishap.
    pub fn new(report: F) -> MishapRecorder<F> {
        MishapRecorder(single_call::MishapRecorder::new(report))
    }
}

impl<F: Fn(Fault)> NetworkRule for MishapRecorder<F> {
    fn revise(&self, request: &Message, fate: &mut Fate) {
        for fault in self.0.faults(request, fate).filter_map(Fault::of) {
            (self.0.report)(fault);
        }
    }
}
