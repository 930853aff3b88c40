//! Campaigns that are killed and resumed, and campaigns that are split into slices and merged.

use std::fs;
use std::process::Stdio;
use std::time::Duration;

use crate::common::{Bench, Ended};

/// Two cheap tests.
const TESTS: [&str; 2] = ["2A/initial-election", "2B/basic-agree"];

/// Plays a campaign of ten runs into `out`, without traces.
fn play(bench: &Bench, out: &str, more: &[&str]) -> Ended {
    let json = ["--traces", "none", "--message-format", "json", "-n", "5", "--out", out];
    bench.run(&[&["test"], &TESTS[..], &json, more].concat())
}

/// Returns the summary that programs read: all JSON lines except those of single runs.
fn sums(ended: &Ended) -> Vec<&str> {
    ended.text().lines().filter(|line| !line.contains(r#""type":"run""#)).collect()
}

/// Returns the summary that people read: the table and the digest.
fn table(ended: &Ended) -> Vec<&str> {
    let mut lines = ended.stderr.lines().skip_while(|line| !line.starts_with(" test "));
    let table: Vec<&str> = lines.by_ref().take_while(|line| line.starts_with(' ')).collect();
    let is_sum = |line: &&str| line.contains(" --from ") || line.starts_with("seed ");
    table.into_iter().chain(lines.filter(is_sum)).collect()
}

fn results(bench: &Bench, folder: &str) -> String {
    fs::read_to_string(bench.path(folder).join("results.jsonl")).expect("it is there")
}

/// Plays ten runs in three slices, each in its own folder.
fn slices(bench: &Bench) -> [&'static str; 3] {
    for number in 1..=3 {
        play(bench, &format!("s{number}"), &["--partition", &format!("slice:{number}/3")]).says(0, &["slice:"]);
    }
    ["s1", "s2", "s3"]
}

fn merge(bench: &Bench, folders: &[&str], more: &[&str]) -> Ended {
    bench.run(&[&["merge", "--message-format", "json"], folders, more].concat())
}

mod resume {
    use super::*;

    #[test]
    fn resumed_campaign_equals_an_uninterrupted_one() {
        let bench = Bench::new();
        let whole = play(&bench, "whole", &[]);
        whole.says(0, &["10 runs passed"]);
        // Simulate a machine that crashed while raftlab wrote the fifth line.
        play(&bench, "out", &[]).says(0, &[]);
        let lines = results(&bench, "out");
        let fifth = lines.lines().take(4).map(|line| line.len() + 1).sum::<usize>() + 20;
        bench.write("out/results.jsonl", &lines[..fifth]);
        let resumed = play(&bench, "out", &["--resume"]);
        resumed.says(0, &["4 of 10 runs were done before", "10 runs passed"]);
        assert_eq!(resumed.json_of("run").len(), 6, "only what was missing is played");
        assert_eq!((sums(&resumed), table(&resumed)), (sums(&whole), table(&whole)));
        assert_eq!(results(&bench, "out").lines().count(), 10);
        assert!(results(&bench, "out").starts_with(&lines[..fifth - 20]), "the earlier results stay");
    }

    #[test]
    fn complete_campaign_is_only_reported_again() {
        let bench = Bench::new();
        let whole = play(&bench, "out", &[]);
        let again = play(&bench, "out", &["--resume"]);
        again.says(0, &["10 of 10 runs were done before"]);
        assert_eq!((sums(&again), again.json_of("run").len()), (sums(&whole), 0));
    }

    #[test]
    fn file_that_a_killed_process_was_writing_is_removed() {
        let bench = Bench::new();
        play(&bench, "out", &[]);
        let names = ["out/.raftlab-unfinished-CBMYcZ", "out/.raftlab-CBMYcZ", "out/.raftlab-notes.txt"];
        for name in names {
            bench.write(name, "");
        }
        play(&bench, "out", &["--resume"]).says(0, &[]);
        assert_eq!(names.map(|name| bench.path(name).exists()), [false, false, true]);
    }

    /// Some people only read the last line, so it must say which runs its time covers.
    #[test]
    fn last_line_counts_runs_played_before() {
        let bench = Bench::new();
        play(&bench, "out", &["-q"]).says(0, &["10 runs passed, 0 failed in "]);
        let lines = results(&bench, "out");
        let half: Vec<&str> = lines.split_inclusive('\n').take(4).collect();
        bench.write("out/results.jsonl", &half.concat());
        let resumed = play(&bench, "out", &["--resume", "-q"]);
        resumed.says(0, &["10 runs passed, 0 failed (4 done before, 6 in "]);
        assert_eq!(resumed.stderr.lines().count(), 1, "{}", resumed.stderr);
        play(&bench, "out", &["--resume", "-q"]).says(0, &["10 runs passed, 0 failed (all done before) · tested "]);
    }

    #[test]
    fn resumed_campaign_keeps_its_trace_budget() {
        let bench = Bench::new();
        let play = |budget: &str, more: &[&str]| {
            let arguments = ["test", TESTS[0], "-n", "5", "-j", "1", "--out", "out", "--trace-budget", budget];
            bench.run(&[&arguments[..], more].concat())
        };
        let keep = |runs: usize| {
            let lines = results(&bench, "out");
            let kept: Vec<&str> = lines.split_inclusive('\n').take(runs).collect();
            bench.write("out/results.jsonl", &kept.concat());
        };
        play("1B", &[]).says(0, &["4 runs left no trace", "(1 file, "]);
        keep(2);
        play("1B", &["--resume"]).says(0, &["3 runs left no trace", "(1 file, "]);
        assert_eq!(bench.traces("out").len(), 1, "the budget was used up before");
        keep(2);
        let whole = play("1GiB", &["--resume"]);
        assert_eq!(bench.traces("out").len(), 4, "a larger budget applies to the following runs");
        // A run that is played again overwrites its old trace, and uses no more of the budget.
        keep(3);
        let again = play("1GiB", &["--resume"]);
        let told = |ended: &Ended| ended.stderr.lines().find(|line| line.starts_with("traces in ")).map(str::to_owned);
        assert!(told(&whole).is_some_and(|line| line.contains("traces in out (4 files, ")), "{}", whole.stderr);
        assert_eq!(told(&again), told(&whole));
    }

    #[test]
    fn resume_starts_a_missing_campaign() {
        play(&Bench::new(), "out", &["--resume"]).says(0, &["10 runs passed"]);
    }

    #[test]
    fn existing_campaign_is_not_overwritten() {
        let bench = Bench::new();
        play(&bench, "out", &[]).says(0, &[]);
        let before = results(&bench, "out");
        play(&bench, "out", &[]).says(2, &["out already contains a campaign", "--resume", "another --out"]);
        assert_eq!(results(&bench, "out"), before);
    }

    #[test]
    fn different_campaign_is_not_resumed() {
        let bench = Bench::new();
        play(&bench, "out", &[]).says(0, &[]);
        let seed = play(&bench, "out", &["--resume", "--seed", "7"]);
        seed.says(
            2,
            &["out contains another campaign", "the seed is 0x0000000000000007 here and 0x0000000000005eed there"],
        );
        let slice = play(&bench, "out", &["--resume", "--partition", "1/2"]);
        slice.says(2, &["it is slice:1/2 here and slice:1/1 there"]);
        play(&bench, "out", &["--resume", "--rules", "none"]).says(2, &["--rules is none here and all there"]);
        let fewer = bench.run(&["test", TESTS[0], "-n", "5", "--out", "out", "--resume"]);
        fewer.says(2, &["they have other tests"]);
    }

    #[test]
    fn campaign_of_a_later_version_is_rejected() {
        let bench = Bench::new();
        play(&bench, "out", &[]).says(0, &[]);
        let manifest = fs::read_to_string(bench.path("out/campaign.json")).expect("there is a manifest");
        bench.write("out/campaign.json", &manifest.replace("\"format\": ", "\"format\": 9"));
        for ended in [play(&bench, "out", &["--resume"]), bench.run(&["report", "out", "--markdown", "report"])] {
            ended.says(2, &["version of raftlab", "format 9"]);
        }
    }

    #[test]
    fn damaged_files_are_reported_with_the_line() {
        let bench = Bench::new();
        play(&bench, "out", &[]).says(0, &[]);
        let lines = results(&bench, "out");
        bench.write("out/results.jsonl", &lines.replacen("{\"part\"", "{part", 1));
        play(&bench, "out", &["--resume"]).says(2, &["out/results.jsonl:1: this is not a result"]);
        bench.write("out/results.jsonl", &lines.replacen("basic-agree", "basic-disagree", 1));
        play(&bench, "out", &["--resume"]).says(2, &["out/results.jsonl:", "no test 2B/basic-disagree"]);
        bench.write("out/campaign.json", "{}");
        play(&bench, "out", &["--resume"]).says(2, &["out/campaign.json: this is not a campaign"]);
    }

    #[test]
    #[cfg(unix)]
    #[ignore = "slow"]
    fn killed_campaign_can_be_resumed() {
        let bench = Bench::new();
        let arguments = ["test", "2A", "-n", "500", "-j", "1", "--traces", "none", "--out", "out"];
        let mut process = bench.process(&arguments);
        let mut child = process.stdout(Stdio::null()).stderr(Stdio::null()).spawn().expect("it can be started");
        let path = bench.path("out/results.jsonl");
        while fs::metadata(&path).map_or(0, |file| file.len()) < 10_000 {
            std::thread::sleep(Duration::from_millis(2));
        }
        child.kill().expect("it can be killed");
        child.wait().expect("it has ended");
        let resumed = bench.run(&[&arguments[..], &["--resume"]].concat());
        resumed.says(0, &["of 1500 runs were done before", "1500 runs passed"]);
        let whole = bench.run(&["test", "2A", "-n", "500", "--traces", "none"]);
        assert_eq!(table(&resumed), table(&whole));
    }

    #[test]
    fn two_campaigns_cannot_share_a_folder() {
        let bench = Bench::new();
        let arguments = ["test", TESTS[0], "--until-failure", "--traces", "none", "--out", "out", "-q"];
        let mut process = bench.process(&arguments);
        let mut first = process.stdout(Stdio::null()).stderr(Stdio::null()).spawn().expect("it can be started");
        while fs::metadata(bench.path("out/results.jsonl")).map_or(0, |file| file.len()) == 0 {
            std::thread::sleep(Duration::from_millis(2));
        }
        let second = bench.run(&[&arguments[..], &["--resume"]].concat());
        first.kill().expect("it can be killed");
        first.wait().expect("it has ended");
        second.says(3, &["out/results.jsonl: another raftlab process is using it"]);
        bench.run(&[&arguments[..], &["--resume", "--time-budget", "0s"]].concat()).says(0, &[]);
    }

    /// Limits files to 2048 bytes, so the second line does not fit.
    #[test]
    #[cfg(unix)]
    fn full_disk_does_not_change_the_verdict() {
        let bench = Bench::new();
        let line = |limit: &str, more: &str| {
            let command = format!("test {} -n 5 --traces none --out out {more}", TESTS[0]);
            bench.shell(&format!("trap '' XFSZ; {limit} exec \"$PROGRAM\" {command}"))
        };
        line("ulimit -f 4;", "").says(3, &["error: cannot store results in out", "5 runs passed, 0 failed"]);
        line("", "--resume").says(0, &["of 5 runs were done before", "5 runs passed"]);
    }
}

mod slices {
    use super::*;

    #[test]
    fn merged_slices_equal_the_whole_campaign() {
        let bench = Bench::new();
        let whole = play(&bench, "whole", &[]);
        let merged = merge(&bench, &slices(&bench), &["--out", "merged"]);
        merged.says(0, &["10 runs passed"]);
        assert_eq!((sums(&merged), table(&merged)), (sums(&whole), table(&whole)));
        // A merged campaign is like any other campaign.
        let again = merge(&bench, &["merged"], &[]);
        assert_eq!(sums(&again), sums(&whole));
        play(&bench, "merged", &["--resume"]).says(0, &["10 of 10 runs were done before"]);
    }

    #[test]
    fn merge_includes_failures() {
        let bench = Bench::impostor("wrong-command");
        let whole = play(&bench, "whole", &[]);
        let merged = merge(&bench, &slices_of_failures(&bench), &[]);
        merged.says(1, &["error: servers applied different commands", "10 runs: 0 passed, 10 failed"]);
        assert_eq!((sums(&merged), table(&merged)), (sums(&whole), table(&whole)));
    }

    #[test]
    fn failures_of_one_cause_are_shown_once_and_counted() {
        let bench = Bench::impostor("wrong-command");
        bench.run(&["test", TESTS[0], "-n", "12", "--traces", "none", "--out", "out"]).says(1, &[]);
        let merged = merge(&bench, &["out"], &["--verbose"]);
        merged.says(1, &["12 of 12 runs of 2A/initial-election"]);
        assert_eq!(merged.stderr.matches("VIOLATED").count(), 1);
    }

    #[test]
    fn merged_campaign_refers_to_the_traces() {
        let bench = Bench::impostor("wrong-command");
        bench.run(&["test", TESTS[0], "-n", "1", "--out", "s1"]).says(1, &[]);
        merge(&bench, &["s1"], &["--out", "merged"]).says(1, &["trace   s1/initial-election/000001-"]);
        let again = merge(&bench, &["merged"], &[]);
        let trace = again.stderr.lines().find_map(|line| line.trim().strip_prefix("trace   ")).expect("it has one");
        assert!(bench.path(trace).is_file(), "{trace}");
    }

    fn slices_of_failures(bench: &Bench) -> [&'static str; 2] {
        for number in ["1", "2"] {
            play(bench, &format!("s{number}"), &["--partition", &format!("{number}/2")]).says(1, &[]);
        }
        ["s1", "s2"]
    }

    #[test]
    fn missing_slices_and_runs_are_reported() {
        let bench = Bench::new();
        slices(&bench);
        let merged = merge(&bench, &["s1", "s3"], &[]);
        merged.says(3, &["6 runs passed", "incomplete: 10 runs were planned", "no directory contains slice:2/3"]);
        let lines = results(&bench, "s2");
        bench.write("s2/results.jsonl", &lines[..lines.find('\n').map_or(0, |end| end + 1)]);
        let merged = merge(&bench, &["s1", "s2", "s3"], &[]);
        merged.says(3, &["s2 (slice:2/3) lacks 3 of its 4 runs; --resume adds them"]);
        play(&bench, "s2", &["--partition", "2/3", "--resume"]).says(0, &[]);
        merge(&bench, &["s1", "s2", "s3"], &[]).says(0, &["10 runs passed"]);
    }

    #[test]
    fn duplicate_runs_count_once_and_must_agree() {
        let bench = Bench::new();
        slices(&bench);
        let merged = merge(&bench, &["s1", "s2", "s3", "s1"], &[]);
        merged.says(0, &["10 runs passed", "4 runs were done twice, with the same result"]);
        fs::create_dir(bench.path("other")).expect("a folder can be made");
        for file in ["campaign.json", "results.jsonl"] {
            fs::copy(bench.path("s1").join(file), bench.path("other").join(file)).expect("it is there");
        }
        let lines = results(&bench, "s1");
        let digest = lines.split(r#""digest":""#).nth(1).map(|rest| &rest[..16]).expect("it has one");
        bench.write("other/results.jsonl", &lines.replacen(digest, "0123456789abcdef", 1));
        let merged = merge(&bench, &["s1", "s2", "s3", "other"], &[]);
        merged.says(3, &["differs between s1 and other", "something other than the seed influences it"]);
    }

    #[test]
    fn only_slices_of_one_campaign_can_be_merged() {
        let bench = Bench::new();
        slices(&bench);
        play(&bench, "other", &["--seed", "9"]).says(0, &[]);
        merge(&bench, &["s1", "other"], &[])
            .says(2, &["other contains another campaign", "the seed is", "(seen from s1)"]);
        merge(&bench, &["s1", "nowhere"], &[]).says(3, &["nowhere contains no campaign"]);
        merge(&bench, &["s1", "s2", "s3"], &["--out", "s1"]).says(2, &["s1 already contains a campaign"]);
        bench.run(&["merge"]).says(2, &["required"]);
    }

    #[test]
    fn engine_determines_the_slice() {
        let bench = Bench::new();
        let play = |engine: &str| {
            let command = format!("test {} -n 5 --traces none --partition auto", TESTS[0]);
            bench.shell(&format!("{engine} exec \"$PROGRAM\" {command}"))
        };
        play("SLURM_ARRAY_TASK_ID=4 SLURM_ARRAY_TASK_MIN=3 SLURM_ARRAY_TASK_COUNT=2")
            .says(0, &["slice:2/2", "2 runs passed"]);
        play("").says(2, &["--partition auto finds none of", "SLURM_ARRAY_TASK_ID"]);
        bench.run(&["test", "--partition", "slice:3/2"]).says(2, &["such as slice:2/8, or `auto`"]);
        let random = bench.run(&["test", TESTS[0], "--partition", "1/2", "--seed", "random"]);
        random.says(2, &["every slice would draw its own seed"]);
        // There are more slices than iterations, so this slice has no runs.
        bench.run(&["test", TESTS[0], "-n", "1", "--partition", "2/2", "--traces", "none"]).says(0, &["0 runs passed"]);
    }
}

mod without_end {
    use super::*;

    #[test]
    fn runs_are_played_until_one_fails() {
        let bench = Bench::impostor("wrong-command");
        let ended = play_on(&bench, &["--until-failure", "-j", "1"]);
        ended.says(1, &["until a run fails", "1 run: 0 passed, 1 failed"]);
        assert!(!ended.stderr.contains("incomplete"), "{}", ended.stderr);
        let summary = &ended.json_of("summary")[0];
        assert_eq!((&summary["ending"], &summary["interrupted"]), (&"failures".into(), &false.into()));
        assert!(ended.json_of("test")[0]["planned"].is_null());
        // With `--max-fail`, the campaign continues until several runs have failed.
        play_on(&bench, &["--until-failure", "--max-fail", "7", "-j", "1"]).says(1, &["7 runs: 0 passed, 7 failed"]);
        // `-n` still limits the number of iterations.
        play_on(&Bench::new(), &["--until-failure", "-n", "3"]).says(0, &["x 3 iterations", "6 runs passed"]);
        bench.run(&["test", "--until-failure", "--fail-fast"]).says(2, &["cannot be used with"]);
    }

    /// Plays two tests without traces.
    fn play_on(bench: &Bench, more: &[&str]) -> Ended {
        bench.run(&[&["test"], &TESTS[..], &["--traces", "none", "--message-format", "json"], more].concat())
    }

    #[test]
    fn time_budget_ends_the_campaign() {
        let bench = Bench::new();
        let ended = play_on(&bench, &["--until-failure", "--time-budget", "300ms", "--out", "out"]);
        ended.says(0, &["300ms at most", "(ended by its time budget)"]);
        let played: Vec<u64> = ended.json_of("test").iter().filter_map(|test| test["played"].as_u64()).collect();
        assert!(played.iter().all(|played| *played > 0), "no test is left out: {played:?}");
        assert_eq!(ended.json_of("summary")[0]["ending"], "time-budget");
        let again = play_on(&bench, &["--until-failure", "--time-budget", "100ms", "--out", "out", "--resume"]);
        again.says(0, &["runs were done before", "(ended by its time budget)"]);
        let runs = ended.json_of("run").len() + again.json_of("run").len();
        assert_eq!(again.json_of("summary")[0]["runs"], runs);
        assert_eq!(results(&bench, "out").lines().count(), runs, "none twice");
    }

    #[test]
    fn runs_beyond_the_time_budget_are_not_missing() {
        let bench = Bench::new();
        for slice in ["1/2", "2/2"] {
            let more = ["-n", "1000000", "--time-budget", "100ms", "--partition", slice, "--out", &slice[..1]];
            play_on(&bench, &more).says(0, &["ended by its time budget; 1000000 runs were planned"]);
        }
        merge(&bench, &["1", "2"], &[]).says(0, &["ended by its time budget; 2000000 runs were planned"]);
        merge(&bench, &["1"], &[]).says(3, &["no directory contains slice:2/2"]);
    }

    #[test]
    fn sufficient_time_budget_changes_nothing() {
        let bench = Bench::new();
        let whole = play(&bench, "whole", &[]);
        let budget = play(&bench, "out", &["--time-budget", "1h"]);
        assert_eq!((sums(&budget), table(&budget)), (sums(&whole), table(&whole)));
        // A budget that was too small at first has no lasting effect.
        play(&bench, "late", &["--time-budget", "0s"]).says(3, &["0 runs passed", "ended by its time budget"]);
        assert_eq!(sums(&play(&bench, "late", &["--resume"])), sums(&whole));
        merge(&bench, &["late"], &[]).says(0, &["10 runs passed"]);
    }

    #[test]
    fn passed_campaign_reports_a_failure_rate_bound() {
        let bench = Bench::new();
        let ended = play(&bench, "out", &[]);
        assert!(!ended.stderr.contains("failure rate"), "five runs say nothing: {}", ended.stderr);
        play_on(&bench, &["-n", "10", "-v"]).says(0, &["failure rate (95 % confidence): each test at most 25.9 %"]);
        assert_eq!(ended.json_of("test")[0]["failure_rate_upper_95"], 0.450_719_728);
        assert_eq!(ended.json_of("summary")[0]["failure_rate_upper_95"], 0.258_865_551);
    }
}
