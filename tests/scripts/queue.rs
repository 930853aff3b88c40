//! Which tests `ci/checks/tests.sh` runs. These tests give it a tiny crate, and raftlab's own settings for nextest.

use crate::common::{Bench, Ended, installed};

const ROOT: &str = env!("CARGO_MANIFEST_DIR");

/// Each test leaves a file with its name. It fails if `FAILS` has that name.
const RUN: &str = r#"
fn run(name: &str) {
    std::fs::write(format!("ran/{name}"), "").unwrap();
    assert_ne!(std::env::var("FAILS").as_deref(), Ok(name));
}
"#;

const PROGRAMS: [(&str, &[(&str, &str)]); 2] = [
    ("suite", &[("", "quick"), ("#[ignore]", "quick_but_ignored"), ("#[cfg(feature = \"grade\")]", "with_feature")]),
    ("golang", &[("", "optional"), ("", "three_uses"), ("#[ignore]", "sweep_seeds")]),
];

fn tiny_crate() -> Option<Bench> {
    if !(installed("cargo-nextest", "nextest") && installed("jq", "jq")) {
        return None;
    }
    let bench = Bench::new();
    bench.shell(&format!("mkdir ci tests && cp -r '{ROOT}/ci/checks' ci && cp -r '{ROOT}/.config' .")).says(0, &[]);
    bench.write("Cargo.toml", "package = { name = 'tiny', edition = '2024' }\nfeatures.grade = []");
    for (program, tests) in PROGRAMS {
        let mut code = RUN.to_owned();
        for (attribute, name) in tests {
            code += &format!("#[test] {attribute} fn {name}() {{ run({name:?}) }}\n");
        }
        bench.write(&format!("tests/{program}.rs"), &code);
    }
    bench.shell("cargo generate-lockfile --offline").says(0, &[]);
    Some(bench)
}

/// Also returns the names of the tests that have run.
fn run_queue(bench: &Bench, variables: &str) -> (Ended, String) {
    let ended = bench.shell(&format!("rm -rf ran; mkdir ran; CARGO_TARGET_DIR=target {variables} ci/checks/tests.sh"));
    (ended, bench.shell("cd ran && echo *").text().trim().to_owned())
}

#[test]
fn all_remaining_tests_run_except_sweeps_and_each_can_fail() {
    let Some(bench) = tiny_crate() else { return };
    for (variables, code) in
        [("DEADLINE=", 0), ("DEADLINE=99999999999 FAILS=optional", 100), ("DEADLINE= FAILS=three_uses", 100)]
    {
        let (ended, ran) = run_queue(&bench, variables);
        assert_eq!(ended.code, Some(code), "{}", ended.stderr);
        assert_eq!(ran, "optional quick_but_ignored three_uses with_feature");
        assert_eq!(ended.text().contains("No test was left out"), code == 0, "{}", ended.text());
    }
}

#[test]
fn deadline_only_leaves_out_optional_tests_and_names_them() {
    let Some(bench) = tiny_crate() else { return };
    let (ended, ran) = run_queue(&bench, "DEADLINE=1");
    ended.says(0, &[]);
    assert_eq!(ran, "quick_but_ignored three_uses with_feature");
    assert!(ended.text().ends_with(":\ntiny::golang optional\n"), "{}", ended.text());
}

#[test]
fn optional_tests_come_last() {
    let settings: toml::Table = include_str!("../../.config/nextest.toml").parse().unwrap();
    let profile = &settings["profile"]["ci"];
    assert_eq!(profile["scripts"][0]["filter"], profile["overrides"][0]["filter"]);
}
