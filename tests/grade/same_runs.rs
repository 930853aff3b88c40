//! Submissions in WebAssembly play exactly the runs that students see at home.

use std::collections::BTreeMap;

use serde_json::Value;

use crate::school::School;

/// All parts, of Raft and of the services.
const PARTS: &str = "--test 2A --test 2B --test 2C --test 2D --test 2X --test 3A --test 3B --test 3X --test 4A --test 4B --test 4X \
     --test kv-chained";

#[test]
fn graded_runs_equal_those_of_students() {
    let school = School::new();
    school.hand_in_all_labs("reference");
    school.graded(&format!("reference {PARTS} -n 1")).says(0, &["reference  "]);
    let home = PARTS.replace("--test ", "");
    let arguments: Vec<&str> =
        ["test"].into_iter().chain(home.split(' ')).chain(["-n", "1", "--out", "home"]).collect();
    school.bench.run(&arguments).says(0, &[]);
    let (graded, home) = (runs(&school, "raftlab-grades/reference"), runs(&school, "home"));
    assert!(graded.len() > 100, "only {} runs were played", graded.len());
    for (run, record) in &graded {
        assert_eq!(home.get(run), Some(record), "{run}");
    }
    assert_eq!(home.len() - graded.len(), 12, "of the 13 tests without points, only the named one is graded");
}

/// Returns the records of all runs, without their processor time and their trace file. Each contains the digest of all
/// events.
fn runs(school: &School, folder: &str) -> BTreeMap<String, Value> {
    let text = school.text(&format!("{folder}/results.jsonl"));
    let record = |line: &str| {
        let mut record: Value = serde_json::from_str(line).expect("it is JSON");
        for key in ["cpu_us", "trace"] {
            record[key].take();
        }
        (format!("{}/{} {}", record["part"], record["test"], record["iteration"]), record)
    };
    text.lines().map(record).collect()
}
