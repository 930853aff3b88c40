//! Feeds any bytes to raftlab's own parsers, and uses what they accept. Nothing may panic. `ci/sweeps/fuzz.sh` calls the same functions.
//! Each returns whether its input was valid.

use std::path::Path;
use std::time::Duration;

use crate::analysis::verdict::Verdict;
use crate::lang::source::Listing;
use crate::report::{LineFilter, ProblemPage, ReplayCommand, View};
use crate::runner::{CampaignResults, RunRecord, failure_in};
use crate::tester::lab::{Edition, Lab, Wording};
use crate::tester::scenario::{StepLimits, Steps};

#[cfg(feature = "go")]
use crate::lang::go::gob;
// Without the feature `go`, whose libraries take long to compile, raftlab lacks the reader.
#[cfg(not(feature = "go"))]
#[path = "../../src/lang/go/inspect/gob/mod.rs"]
mod gob;

/// What a server in Go has saved or sent.
pub fn gob(bytes: &[u8]) -> bool {
    let text = gob::text::text_of(bytes).unwrap_or_default();
    assert!(!text.contains(char::is_control), "{text:?}");
    let command = gob::commands::CommandTypes::default().describe(bytes, bytes).unwrap_or_default();
    assert!(!command.contains(char::is_control), "{command:?}");
    assert!(gob::fields::fields_of(bytes).is_none_or(|fields| fields.len() <= bytes.len()));
    gob::GobValues::decode(bytes, "Term").is_some()
}

/// The steps of a lab file. They must be printed in a form that has the same meaning.
pub fn steps(bytes: &[u8]) -> bool {
    let frame = StepLimits { servers: 5, time_limit: Duration::from_secs(120) };
    let Ok(steps) = Steps::parse_text(&String::from_utf8_lossy(bytes), frame) else { return false };
    let printed = steps.to_string();
    assert_eq!(Steps::parse_text(&printed, frame).map(|again| again.to_string()).ok(), Some(printed));
    true
}

/// A trace, as `show` and `view` read it.
pub fn trace(bytes: &[u8]) -> bool {
    for width in [None, Some(80)] {
        let mut view = View::new(LineFilter::default(), width, true);
        for line in bytes.split(|byte| *byte == b'\n') {
            if view.keeps(line) {
                view.draw(line, &mut Vec::new());
            }
        }
    }
    failure_in(&String::from_utf8_lossy(bytes)).is_some()
}

/// A line of `results.jsonl`.
pub fn results(bytes: &[u8]) -> bool {
    let test = Lab::course(Edition::To2023).tests().next().expect("there are tests").info.clone();
    let record = serde_json::from_slice::<RunRecord>(bytes).ok();
    let Some(result) = record.and_then(|record| record.result(test.clone(), Path::new(""), Wording::default())) else {
        return false;
    };
    let mut summary = CampaignResults::new(result.seed, std::iter::once((test, None)));
    // Sums can overflow.
    summary.add(&result);
    summary.add(&result);
    ProblemPage::new(&Listing::default()).run(
        &Verdict::of_runs(&summary.into()),
        None,
        &ReplayCommand::new("raftlab", &[]),
    );
    true
}

/// The inputs are examples, and everything that fuzzing has found.
#[test]
fn no_known_input_causes_a_panic() {
    for (name, parse) in [("gob", gob as fn(&[u8]) -> bool), ("steps", steps), ("trace", trace), ("results", results)] {
        let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fuzz/inputs").join(name);
        for file in std::fs::read_dir(folder).expect("it has inputs").flatten() {
            let is_valid = parse(&std::fs::read(file.path()).expect("it can be read"));
            assert!(
                is_valid || !file.file_name().to_string_lossy().starts_with("example"),
                "{}",
                file.path().display()
            );
        }
    }
}
