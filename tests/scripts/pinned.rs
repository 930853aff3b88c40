//! Seeds give the runs that the files in `ci` pin. "Changing runs" in CONTRIBUTING.md says how to pin other ones.

use crate::common::{self, Bench};

const ROOT: &str = env!("CARGO_MANIFEST_DIR");

fn assert_runs_of_baseline(iterations: &str) {
    let bench = Bench::new();
    let json = ["--message-format", "json"];
    let test = ["test", "all", "--iterations", iterations, "--traces", "failed", "--out", "all"];
    let played = bench.run(&[&test[..], &json].concat());
    played.says(0, &[]);
    let compared = bench.run(&[&["compare", &format!("{ROOT}/ci/baseline.json"), "all"], &json[..]].concat());
    compared.says(0, &[]);
    assert_eq!(compared.json_of("comparison")[0]["identical"], played.json_of("run").len(), "seeds give other runs");
}

#[test]
fn reference_plays_the_runs_of_its_baseline() {
    assert_runs_of_baseline("2");
}

#[test]
#[ignore = "sweep"]
fn sweep_all_runs_of_the_baseline() {
    assert_runs_of_baseline("20");
}

#[test]
fn digests_that_releases_compare_are_up_to_date() {
    if common::has_pinned_go() {
        let cache = common::go_cache();
        let smoke = format!("XDG_CACHE_HOME='{}' '{ROOT}/ci/checks/smoke.sh' \"$PROGRAM\"", cache.display());
        Bench::new().shell(&smoke).says(0, &[]);
    }
}
