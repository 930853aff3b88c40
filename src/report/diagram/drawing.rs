//! What a diagram shows, as data. The process that plays a graded submission sends this instead of a page, because nothing
//! that it sends may become a script.
#![cfg(all(unix, feature = "grade"))]

use std::cell::RefCell;
use std::io::Read as _;
use std::rc::Rc;

use super::{Diagram, DiagramSink};
use crate::analysis::diagnosis::Diagnosis;
use crate::lang::source::Listing;
use crate::report::ReplayCommand;
use crate::runner::{PreparedRun, RunResult, run_once};

/// Maximum size of a drawing in bytes, unpacked.
const SIZE_MAX: u64 = 64 << 20;

/// Plays a failed run again, and returns its drawing, compressed.
pub(crate) fn drawing_of(attempt: &PreparedRun<'_>, listing: &Listing) -> Option<Vec<u8>> {
    let sink = Rc::new(RefCell::new(DiagramSink::default()));
    run_once(attempt.test, attempt.config, attempt.seed, Some(sink.clone()), Some(attempt.pulse.clone()));
    let drawing = serde_json::to_vec(&sink.take().finish(listing)).ok()?;
    zstd::encode_all(&drawing[..], 1).ok()
}

impl Diagram {
    /// Like [`Diagram::of_run`], for the result of [`drawing_of`]. Returns none if that is invalid or too large.
    pub(crate) fn of_drawing(
        result: &RunResult,
        drawing: &[u8],
        diagnosis: &Diagnosis,
        replay: &ReplayCommand,
    ) -> Option<Diagram> {
        let mut unpacked = Vec::new();
        zstd::Decoder::new(drawing).ok()?.take(SIZE_MAX).read_to_end(&mut unpacked).ok()?;
        let data = serde_json::from_slice(&unpacked).ok()?;
        // Students get this page, but not the grader's traces.
        let result = RunResult { trace: None, ..result.clone() };
        Some(Diagram::of_run(&result, None, diagnosis, replay, data))
    }
}
