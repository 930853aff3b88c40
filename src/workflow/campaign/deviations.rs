//! Tells the user where a campaign does not play what `go test` would.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::cluster::LabKind;
use crate::golang::Solution;
use crate::lab::Test;

/// Returns the notes for these tests, which the user has selected by `names`.
pub(super) fn notes(solution: &Solution, tests: &[Arc<Test>], names: &[String]) -> Vec<String> {
    // Added tests do not concern somebody who asks for single ones.
    let is_whole_part = |test: &Test| {
        names.is_empty() || names.iter().any(|name| name == "all" || test.info.part.eq_ignore_ascii_case(name))
    };
    let labs: BTreeSet<LabKind> = tests.iter().map(|test| test.lab()).collect();
    let (mut added, mut changed) = (Vec::new(), Vec::new());
    for lab in &labs {
        let found = solution.deviations(*lab);
        if tests.iter().any(|test| test.lab() == *lab && is_whole_part(test)) {
            added.extend(found.added);
        }
        let selected = found.changed.into_iter().filter(|(name, _)| tests.iter().any(|test| test.info.name == *name));
        changed.extend(selected.map(|(_, name)| name));
    }
    let lists = [
        ("raftlab does not know these tests of yours, so run them with `go test`", added),
        ("these tests of yours differ from MIT's, which raftlab runs instead", changed),
    ];
    let lists = lists.into_iter().filter(|(_, names)| !names.is_empty());
    let mut notes: Vec<String> = lists.map(|(text, names)| format!("{text}: {}", names.join(" "))).collect();
    let (written, played) = (solution.written_settings(), solution.tester_settings());
    if labs.contains(&LabKind::Raft) && (written.agreement, written.attempt) != (played.agreement, played.attempt) {
        notes.push(format!(
            "your tester's `one` has the limits {:?} and {:?}, but raftlab keeps MIT's {:?} and {:?}",
            written.agreement, written.attempt, played.agreement, played.attempt
        ));
    }
    // The other factor is in the test file, whose changes are named above.
    if labs.contains(&LabKind::Sharded) && written.shards_factor != played.shards_factor {
        notes.push(format!(
            "your tester of shardkv allows {} times `maxraftstate`, but raftlab keeps MIT's {}",
            written.shards_factor, played.shards_factor
        ));
    }
    notes
}

/// Maximum number of edits that a note names.
const NAMED: usize = 3;

/// Returns a note if `go test` uses an edited tester for one of these tests, which have failed.
pub(super) fn edited_tester<'a>(solution: &Solution, failed: impl Iterator<Item = &'a Test>) -> Option<String> {
    let labs: BTreeSet<LabKind> = failed.filter(|test| test.info.is_of_course()).map(Test::lab).collect();
    let mut edits: Vec<String> = Vec::new();
    for edit in labs.into_iter().flat_map(|lab| solution.tester_edits(lab)) {
        if !edits.contains(&edit) {
            edits.push(edit);
        }
    }
    if edits.len() > NAMED {
        let more = edits.split_off(NAMED).len();
        edits.push(format!("and {more} more"));
    }
    (!edits.is_empty()).then(|| {
        format!("`go test` may give another verdict, because your tester differs from MIT's: {}.", edits.join(", "))
    })
}
