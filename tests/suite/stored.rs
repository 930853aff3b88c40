//! The files of earlier releases open whole.

use std::fs;

use crate::common::archives::{self, recorded_releases};
use crate::common::{Bench, copy_all};

/// Each format, with the rule and one sentence of its first failure, and one of the run that shows the mistake best.
const FORMATS: [(&str, &str, &str, &str); 2] = [
    (
        "format-1",
        "vote uniqueness",
        "S1.1 voted for S2 in term 1 at 000.000458",
        "S1.1 voted for S3 in term 1 at 000.000060",
    ),
    ("format-3", "durable before visible", "a crash would lose the rest", "a crash would lose the rest"),
];

const TRACE: &str = "failing/initial-election/000001-0xac5077fa745c3938.log";

pub(crate) fn stored(format: &str) -> Bench {
    let bench = Bench::new();
    archives::unpack(format, &bench.path(""));
    bench
}

fn text(bench: &Bench, file: &str) -> String {
    fs::read_to_string(bench.path(file)).expect("it is there")
}

#[test]
fn campaigns_of_recorded_releases_keep_their_runs_and_findings() {
    for version in recorded_releases() {
        let bench = stored(&format!("releases/{version}"));
        bench.shell("$PROGRAM merge slice1 slice2 --out both").says(0, &["6/6 passed"]);
        for campaign in ["both", "passing"] {
            let compare = ["compare", "baseline.json", campaign, "--gate", "gate.toml"];
            bench.run(&compare).says(0, &["6 pairs", "the same as"]);
        }
        let checked = text(&bench, "check/results.jsonl").lines().count();
        bench.run(&["merge", "check"]).says(0, &[&format!("{checked} runs passed")]);
        for lab in ["labs/2A.toml", "labs/gradescope-lab.toml"] {
            bench.run(&["list", lab]).says(0, &[]);
        }

        let (rule, sentence) = ("durable before visible", "a crash would lose the rest");
        bench.shell("$PROGRAM merge failing --out merged -v").says(1, &[rule, "raft/persist.go:"]);
        bench.shell("$PROGRAM report failing --junit r.xml --markdown r.md --html r.html").says(0, &[]);
        bench.shell("$PROGRAM view failing/persist1/*.log --out view.html").says(0, &[]);
        bench.shell("$PROGRAM show failing/persist1/*.log >shown").says(0, &[]);
        for file in ["r.xml", "r.md", "r.html", "view.html", "shown"] {
            let shown = text(&bench, file);
            assert!(shown.contains(rule) && shown.contains(sentence), "{version}, {file}: {shown}");
        }
    }
}

#[test]
fn baselines_of_recorded_releases_compare() {
    for version in recorded_releases() {
        let bench = stored(&format!("releases/{version}"));
        for file in [archives::stored(&format!("go-baselines/{version}.json.zst")), bench.path("all-tests.json.zst")] {
            let baseline = file.to_string_lossy().into_owned();
            bench.run(&["compare", &baseline, &baseline]).says(0, &["are identical", "the same as"]);
        }
    }
}

#[test]
fn longer_x_test_is_no_regression_against_an_earlier_release() {
    stored("releases/0.1.8")
        .shell("$PROGRAM test 3X/kv-chained -n 20 --reference --traces none --baseline all-tests.json.zst")
        .says(0, &["only their failures are compared"]);
}

#[test]
fn reports_and_diagrams_keep_the_findings() {
    for (format, rule, sentence, best) in FORMATS {
        let bench = stored(format);
        bench.shell("$PROGRAM merge failing --out merged -v").says(1, &[rule, "before the first leader"]);
        bench.shell("$PROGRAM report failing --junit r.xml --html r.html").says(0, &[]);
        bench.shell("$PROGRAM report merged --markdown r.md").says(0, &[]);
        bench.run(&["view", TRACE, "--out", "view.html"]).says(0, &[]);
        let printed = [["show", TRACE].as_slice(), &["grep", "check failed", "failing"]]
            .map(|command| bench.run(command).text().to_owned());
        let page = text(&bench, "r.html");
        assert!(page.contains(rule) && page.contains(best), "{format}: {page}");
        for shown in ["r.xml", "r.md", "view.html"].map(|file| text(&bench, file)).iter().chain(&printed) {
            assert!(shown.contains(rule) && shown.contains(sentence), "{format}: {shown}");
        }
    }
}

#[test]
fn slices_merge_to_the_baseline() {
    for (format, ..) in FORMATS {
        let bench = stored(format);
        bench.shell("$PROGRAM merge slice1 slice2 --out both").says(0, &["course tests: 6/6 passed"]);
        for campaign in ["both", "passing"] {
            bench
                .run(&["compare", "baseline.json", campaign, "--gate", "gate.toml"])
                .says(0, &["6 pairs", "the same as"]);
        }
    }
}

#[test]
fn other_runs_are_compared_without_pairs() {
    let play = "$PROGRAM test 2A -n 2 --traces none --baseline baseline.json";
    stored("format-1").shell(play).says(0, &["without pairs", "6 runs of each", "neither better nor worse"]);
    stored("format-3").shell(play).says(0, &["6 pairs", "the same as"]);
    stored("format-3")
        .run(&["compare", "baseline.json", &stored("format-1").path("failing").to_string_lossy()])
        .says(5, &["without pairs"]);
}

#[test]
fn resume_says_why_it_cannot_continue() {
    for (format, ..) in FORMATS {
        let bench = stored(format);
        let before = text(&bench, "passing/results.jsonl");
        bench
            .shell("$PROGRAM test 2A -n 2 --out passing --resume")
            .says(2, &["raftlab 0.1.0 began it", "different runs"]);
        assert_eq!(text(&bench, "passing/results.jsonl"), before);
    }
}

#[test]
fn lab_files_play_the_runs_of_the_course() {
    for (format, ..) in FORMATS {
        let bench = stored(format);
        bench.write("2D.toml", "[[test]]\nname = 'snapshot-init'\nscenario = 'snapshot-init'\nservers = 3\nsnapshots = true\nparameters = { commands = 11 }");
        for (file, test) in
            [("labs/2A.toml", "re-election"), ("labs/gradescope-lab.toml", "persist1"), ("2D.toml", "snapshot-init")]
        {
            let digest = |lab: &str| {
                let ended =
                    bench.shell(&format!("$PROGRAM test {test} {lab} -n 1 --traces none --message-format json"));
                ended.says(0, &[]);
                ended.json_of("run")[0]["digest"].clone()
            };
            assert_eq!(digest(&format!("--lab {file}")), digest(""), "{file}");
        }
    }
}

#[test]
fn later_formats_are_named() {
    let bench = stored("format-3");
    bench.write("later.json", &text(&bench, "baseline.json").replace("\"format\": 3", "\"format\": 99"));
    bench.run(&["compare", "later.json", "passing"]).says(2, &["format 99", "later raftlab"]);
    bench.write("later.toml", "format = 2\nadded = true\n");
    bench.run(&["list", "later.toml"]).says(2, &["later.toml:1", "install a later one"]);
}

#[test]
fn baselines_in_go_of_all_releases_compare() {
    let bench = Bench::new();
    copy_all(&archives::stored("go-baselines"), &bench.path(""));
    for [earlier, later] in [["7ea1ab2", "0.1.2"], ["8c66c73", "0.1.2"], ["8c66c73", "0350a22"]] {
        bench
            .shell(&format!("$PROGRAM compare {earlier}.json.zst {later}.json.zst"))
            .says(0, &["without pairs", "3B/count"]);
    }
    bench.run(&["compare", "0350a22.json.zst", "0.1.2.json.zst"]).says(0, &["run by run", "bytes include the names"]);
    // The bytes of 0.1.0 are not compared at all.
    let oldest = bench.run(&["compare", "7ea1ab2.json.zst", "0.1.2.json.zst"]);
    assert!(!oldest.stderr.contains("bytes include the names"), "{}", oldest.stderr);
}
