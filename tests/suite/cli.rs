//! The command line, as users and programs see it.

use std::fs::{self, File};
use std::io::{BufRead as _, BufReader, Read as _};
use std::process::Stdio;

use crate::seed::Seed;
use predicates::Predicate as _;
use predicates::str::is_match;

use crate::common::skip;
use crate::common::{Bench, Ended};

/// A cheap test.
const CHEAP: &str = "2A/initial-election";

/// Plays a campaign of 3 runs, and stores all their traces in `out`.
fn campaign(bench: &Bench) -> Ended {
    bench.run(&["test", CHEAP, "-n", "3", "--out", "out"])
}

/// Returns the seed of an iteration of [`CHEAP`] in the default campaign.
fn seed(iteration: u64) -> Seed {
    Seed(0x5eed).of_run("initial-election", iteration)
}

/// Returns a pipe whose reading end is closed.
fn closed_pipe() -> Stdio {
    let (reader, writer) = std::io::pipe().expect("pipes can be made");
    drop(reader);
    writer.into()
}

fn run_into(bench: &Bench, stdout: Stdio, arguments: &[&str]) -> Ended {
    let mut process = bench.process(arguments);
    process.stdin(Stdio::null()).stdout(stdout).stderr(Stdio::piped());
    process.spawn().and_then(std::process::Child::wait_with_output).expect("it can be started").into()
}

mod usage {
    use super::*;

    #[test]
    fn unknown_names_suggest_the_nearest() {
        let bench = Bench::new();
        bench.run(&["test", "2E"]).says(2, &["there is no part or test `2E`", "did you mean `2"]);
        bench.run(&["test", "2C/figure8-unrelaible"]).says(2, &["did you mean `2C/figure8-unreliable`"]);
        bench.run(&["test", "TestFigur82C"]).says(2, &["`TestFigure82C`"]);
        bench.run(&["replay", "2A/re-elektion", "--seed", "1"]).says(2, &["`2A/re-election`"]);
        bench.run(&["test", "xyzzy"]).says(2, &["raftlab list"]);
        bench.run(&["replay", "2A", "--seed", "1"]).says(2, &["is not one test", "2A/re-election"]);
    }

    #[test]
    fn invalid_values_are_reported_with_allowed_ones() {
        let bench = Bench::new();
        bench.run(&["test", "2A", "-k", "("]).says(2, &["`(` is not a regular expression"]);
        bench.run(&["grep", "("]).says(2, &["`(` is not a regular expression"]);
        bench.run(&["test", "2A", "--iterations", "0"]).says(2, &["'0'", "--iterations", "at least 1"]);
        bench.run(&["test", "2A", "--seed", "nonsense"]).says(2, &["'nonsense'", "--seed", "0x5eed", "`random`"]);
        for jobs in ["0", "1025", "many"] {
            bench.run(&["test", "2A", "--jobs", jobs]).says(2, &[jobs, "--jobs", "1 to 1024"]);
        }
        bench.run(&["test", "2A", "--trace-budget", "much"]).says(2, &["expected a whole number with KiB"]);
        bench.run(&["test", "2A", "--fail-fast", "--max-fail", "2"]).says(2, &["cannot be used with"]);
        bench.run(&["replay", CHEAP]).says(2, &["--seed"]);
        bench.run(&["explode"]).says(2, &["explode"]);
        bench.run(&[]).says(2, &["Usage"]);
    }

    #[test]
    fn filter_without_matches_selects_no_test() {
        let bench = Bench::new();
        bench.run(&["test", "2A", "-k", "churn"]).says(4, &["no test matches `churn`"]);
        assert!(bench.traces("raftlab-runs").is_empty());
    }

    #[test]
    fn lab_file_mistakes_are_reported_with_their_line() {
        let bench = Bench::new();
        let good = include_str!("../../labs/2A.toml");
        bench.write("my.toml", &good.replacen("servers = 3", "servers = 30", 1));
        let line = 1 + good.lines().position(|line| line == "servers = 3").expect("there is such a line");
        let place = format!("my.toml:{line}: key `servers`");
        bench.run(&["test", "--lab", "my.toml"]).says(2, &[&place, "1 to 7"]);
        bench.write("my.toml", "part = \n");
        bench.run(&["list", "--lab", "my.toml"]).says(2, &["my.toml:1"]);
        bench.run(&["list", "--lab", "no.toml"]).says(2, &["cannot read the lab file no.toml"]);
    }

    #[test]
    fn own_lab_file_can_be_played_and_replayed() {
        let bench = Bench::impostor("panics");
        bench.write("my lab's.toml", &include_str!("../../labs/2A.toml").replacen("part = \"2A\"", "part = \"X\"", 1));
        let arguments = ["test", "X/re-election", "-n", "1", "--lab", "my lab's.toml", "--message-format", "json"];
        let ended = bench.run(&arguments);
        ended.says(1, &["error: the code panicked", "Seen in X/re-election"]);
        let run = &ended.json_of("run")[0];
        assert_eq!(run["part"], "X");
        let again = bench.shell(run["failure"]["replay"].as_str().expect("there is a command"));
        again.says(1, &["error: the code panicked", "Seen in X/re-election"]);
    }

    #[test]
    fn help_names_the_exit_codes() {
        let ended = Bench::new().run(&["--help"]);
        assert_eq!(ended.code, Some(0));
        for code in ["  0  ", "  1  ", "  2  ", "  3  ", "  4  ", "130  "] {
            assert!(ended.text().contains(code), "{code:?} is not in:\n{}", ended.text());
        }
    }

    #[test]
    fn the_edition_renumbers_parts() {
        let bench = Bench::new();
        let ended =
            bench.run(&["test", "--edition", "2024", "3C", "-k", "persist1", "-n", "1", "--message-format", "json"]);
        ended.says(0, &["3C/persist1"]);
        let run = &ended.json_of("run")[0];
        assert_eq!((&run["part"], &run["course_name"]), (&"3C".into(), &"TestPersist13C".into()));
        bench.run(&["test", "3C"]).says(2, &["there is no part or test `3C`"]);
    }

    #[test]
    fn lists_show_every_test_with_its_names_and_points() {
        let ended = Bench::new().run(&["list"]);
        ended.says(0, &[]);
        for path in crate::common::built_in_tests() {
            assert!(ended.text().contains(&format!("\n  {path} ")), "{path} is not in:\n{}", ended.text());
        }
        assert!(is_match(r"2C/figure8-unreliable +TestFigure8Unreliable2C +\d+").expect("valid").eval(ended.text()));
    }

    #[test]
    fn lists_show_every_rule() {
        let ended = Bench::new().run(&["list", "--rules"]);
        ended.says(0, &[]);
        // A unit test checks that the handout has a section for each rule.
        let handout = include_str!("../../labs/handout/rules.md");
        let rules: Vec<&str> = handout.lines().filter_map(|line| line.strip_prefix("## ")).collect();
        assert!(rules.len() > 40, "{rules:?}");
        for rule in rules {
            assert!(ended.text().contains(rule), "{rule} is not in:\n{}", ended.text());
        }
    }

    #[test]
    fn later_year_uses_the_newest_edition() {
        let later = Bench::new().run(&["list", "--edition", "2999"]);
        later.says(0, &["does not know the labs of 2999, so it uses the 20"]);
        assert!(later.text().contains("4A/rsm-basic"), "{}", later.text());
        Bench::new().run(&["list", "--edition", "24"]).says(2, &["expected a year from 2016 on"]);
    }

    #[test]
    fn version_lists_the_supported_features() {
        let short = Bench::new().run(&["-V"]);
        assert_eq!(short.text(), concat!("raftlab ", env!("CARGO_PKG_VERSION"), "\n"));
        let long = Bench::new().run(&["--version"]);
        let go = if cfg!(feature = "go") { "yes" } else { "no, build raftlab with `--features go`" };
        assert!(long.text().starts_with(short.text()), "{}", long.text());
        assert!(long.text().contains(&format!("\nsolutions in Go: {go}\n")), "{}", long.text());
        let can_grade = cfg!(all(unix, feature = "grade"));
        assert_eq!(long.text().contains("\ngrading: yes\n"), can_grade, "{}", long.text());
    }

    #[test]
    fn completions_exist_for_each_shell() {
        for shell in ["bash", "zsh", "fish"] {
            let ended = Bench::new().run(&["completions", shell]);
            assert_eq!(ended.code, Some(0));
            assert!(ended.text().contains("check-determinism"), "{shell}");
        }
    }

    #[test]
    fn completions_only_offer_the_gate_its_own_options() {
        let script = Bench::new().run(&["completions", "fish"]);
        let of_gate = String::from_iter(script.text().lines().filter(|line| line.contains("using_subcommand gate")));
        assert!(of_gate.contains("-l accept") && !of_gate.contains("-l fail-fast"), "{of_gate}");
    }
}

mod output {
    use super::*;

    #[test]
    fn results_are_only_printed_to_stderr() {
        let bench = Bench::new();
        let ended = campaign(&bench);
        ended.says(0, &[CHEAP, "3/3", "3 runs passed, 0 failed", "seed 0x0000000000005eed, digest", "traces in out"]);
        assert_eq!(ended.text(), "");
        assert!(!ended.stderr.contains('\x1b'), "a pipe has no colours");
    }

    #[test]
    fn colours_do_not_change_the_text() {
        let bench = Bench::impostor("panics");
        let arguments = ["test", CHEAP, "-n", "2", "-j", "1", "--traces", "none"];
        let plain = bench.run(&arguments);
        let coloured = bench.run(&[&arguments[..], &["--color", "always"]].concat());
        assert!(coloured.stderr.contains("\x1b["), "{}", coloured.stderr);
        let sequence = regex::Regex::new("\x1b\\[[0-9;]*m").expect("a valid pattern");
        let time = regex::Regex::new(r"in [\d.]+ s").expect("a valid pattern");
        let bare = |text: &str| time.replace_all(&sequence.replace_all(text, ""), "in no time").into_owned();
        assert_eq!(bare(&coloured.stderr), bare(&plain.stderr));
    }

    /// Only a terminal has colours by default. `script` creates one.
    #[test]
    #[cfg(target_os = "linux")]
    fn no_color_is_honoured_on_a_terminal() {
        let bench = Bench::new();
        if bench.shell("script -qec true /dev/null").code != Some(0) {
            skip("there is no `script` to make a terminal with");
            return;
        }
        let shown = |setting: &str| {
            let command = format!("{setting} $PROGRAM test {CHEAP} -n 1 --traces none --no-progress");
            let ended = bench.shell(&format!("TERM=xterm script -qec '{command}' /dev/null"));
            assert!(ended.text().contains("1 run passed"), "{ended:?}");
            ended.text().contains("\x1b[")
        };
        assert!(shown(""), "a terminal has colours");
        assert!(!shown("NO_COLOR=1"));
        assert!(shown("NO_COLOR="), "an empty one does not count");
    }

    #[test]
    fn quiet_only_prints_failures_and_the_verdict() {
        let bench = Bench::new();
        let ended = bench.run(&["test", CHEAP, "-n", "2", "-q"]);
        ended.says(0, &["2 runs passed, 0 failed"]);
        assert_eq!(ended.stderr.lines().count(), 1, "{}", ended.stderr);
        let ended = Bench::impostor("panics").run(&["test", CHEAP, "-n", "2", "-q", "--traces", "none"]);
        ended.says(1, &["error: the code panicked", "repeat", "2 runs: 0 passed, 2 failed"]);
    }

    #[test]
    fn verbose_shows_every_run_and_every_failure() {
        let arguments = ["test", CHEAP, "-n", "12", "--traces", "none"];
        let count = |bench: Bench, arguments: &[&str], what: &str| bench.run(arguments).stderr.matches(what).count();
        let verbose = [&arguments[..], &["-v"]].concat();
        assert_eq!(count(Bench::new(), &verbose, "passed 2A/initial-election  iteration"), 12);
        assert_eq!(count(Bench::new(), &arguments, "iteration "), 0);
        // All runs fail with the same cause. It is shown once, at the end.
        assert_eq!(count(Bench::impostor("panics"), &arguments, "error: the code panicked"), 1);
        assert_eq!(count(Bench::impostor("panics"), &verbose, "12 of 12 runs of 2A/initial-election"), 1);
        assert_eq!(count(Bench::impostor("panics"), &verbose, "PANICKED 2A"), 13);
    }

    #[test]
    fn there_are_no_more_workers_than_runs() {
        let bench = Bench::new();
        bench.run(&["test", CHEAP, "-n", "2", "-j", "1024", "-v"]).says(0, &["2 workers"]);
    }

    #[test]
    fn json_lines_have_the_documented_fields() {
        let bench = Bench::new();
        let ended =
            bench.run(&["test", "2A/re-election", CHEAP, "-n", "3", "--out", "out", "--message-format", "json"]);
        ended.says(0, &["6 runs passed"]);
        let runs = ended.json_of("run");
        let fields =
            ["part", "test", "course_name", "iteration", "seed", "outcome", "digest", "virtual_time_us", "rpcs"];
        for field in fields.into_iter().chain(["bytes", "ops", "reelections_us", "trace", "failure"]) {
            assert!(runs.iter().all(|run| run.get(field).is_some()), "{field}");
        }
        let mut iterations: Vec<u64> = runs.iter().filter_map(|run| run["iteration"].as_u64()).collect();
        iterations.sort_unstable();
        assert_eq!(iterations, [1, 1, 2, 2, 3, 3]);
        let first = runs.iter().find(|run| run["test"] == "initial-election" && run["iteration"] == 1);
        assert_eq!(first.expect("it was played")["seed"], seed(1).to_string());
        let tests = ended.json_of("test");
        assert_eq!(tests.iter().map(|test| test["played"].as_u64()).collect::<Vec<_>>(), [Some(3), Some(3)]);
        let summary = &ended.json()[8];
        assert_eq!(
            (&summary["type"], &summary["runs"], &summary["interrupted"]),
            (&"summary".into(), &6.into(), &false.into())
        );
        assert!(ended.stderr.contains(summary["digest"].as_str().expect("it has one")), "{}", ended.stderr);
    }

    #[test]
    fn campaign_ends_after_the_maximum_of_failures() {
        let arguments = ["test", CHEAP, "-n", "500", "-j", "1", "--traces", "none", "-q"];
        for (option, failed) in [(&["--fail-fast"][..], 1), (&["--max-fail", "3"], 3)] {
            let ended = Bench::impostor("panics").run(&[&arguments[..], option].concat());
            ended.says(1, &["(incomplete: 500 runs were planned)"]);
            assert_eq!(ended.stderr.matches("error: the code panicked").count(), 1, "{option:?}: {}", ended.stderr);
            assert!(ended.stderr.contains(&format!("0 passed, {failed} failed")), "{option:?}: {}", ended.stderr);
        }
    }

    #[test]
    #[cfg(unix)]
    fn ctrl_c_and_sigterm_keep_finished_runs() {
        keeps_finished_runs("-INT");
        keeps_finished_runs("-TERM");
    }

    #[cfg(unix)]
    fn keeps_finished_runs(signal: &str) {
        let bench = Bench::new();
        let mut process =
            bench.process(&["test", CHEAP, "-n", "1000000000", "--traces", "none", "--message-format", "json"]);
        let mut child = process.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().expect("it can be started");
        let mut lines = BufReader::new(child.stdout.take().expect("it is a pipe"));
        let mut stdout = String::new();
        lines.read_line(&mut stdout).expect("the campaign has begun");
        let killed = std::process::Command::new("kill").args([signal, &child.id().to_string()]).status();
        assert!(killed.expect("there is `kill`").success());
        lines.read_to_string(&mut stdout).expect("lines are text");
        let mut ended = Ended::from(child.wait_with_output().expect("it ends"));
        ended.stdout = stdout.into_bytes();
        ended.says(130, &["passed, 0 failed", "(incomplete: 1000000000 runs were planned)"]);
        let runs = ended.json_of("run").len();
        let [summary] = &ended.json_of("summary")[..] else { panic!("there is one summary") };
        assert_eq!((&summary["interrupted"], &summary["runs"]), (&true.into(), &runs.into()));
    }
}

mod closed_output {
    use super::*;

    #[test]
    fn campaign_continues_if_nobody_reads_the_json() {
        let arguments = ["test", CHEAP, "-n", "20", "--traces", "none", "--message-format", "json"];
        let ended = run_into(&Bench::new(), closed_pipe(), &arguments);
        ended.says(3, &["20 runs passed, 0 failed", "warning: cannot write JSON to stdout"]);
        // Failed runs determine the exit code, even if stdout is closed.
        run_into(&Bench::impostor("panics"), closed_pipe(), &arguments)
            .says(1, &["20 failed", "warning: cannot write JSON to stdout"]);
    }

    #[test]
    fn other_commands_stop_quietly() {
        let bench = Bench::new();
        campaign(&bench).says(0, &[]);
        for arguments in [&["grep", "S0", "out"][..], &["list"], &["completions", "bash"]] {
            let ended = run_into(&bench, closed_pipe(), arguments);
            ended.says(0, &[]);
            assert_eq!(ended.stderr, "", "{arguments:?}");
        }
        run_into(&bench, closed_pipe(), &["replay", CHEAP, "--seed", "1"]).says(0, &["passed 2A/initial-election"]);
    }

    #[test]
    #[cfg(target_os = "linux")]
    fn full_disk_is_an_error() {
        let bench = Bench::new();
        campaign(&bench).says(0, &[]);
        let full = || -> Stdio { File::options().write(true).open("/dev/full").expect("Linux has it").into() };
        for arguments in [&["grep", "S0", "out"][..], &["list"], &["replay", CHEAP, "--seed", "1"]] {
            run_into(&bench, full(), arguments).says(3, &["error: cannot write", "stdout", "No space left"]);
        }
        let arguments = ["test", CHEAP, "-n", "2", "--traces", "none", "--message-format", "json"];
        run_into(&bench, full(), &arguments).says(3, &["2 runs passed", "No space left"]);
        bench.run(&["replay", CHEAP, "--seed", "1", "-o", "/dev/full"]).says(3, &["/dev/full", "No space left"]);
    }
}

mod traces {
    use super::*;

    #[test]
    fn only_requested_traces_are_stored() {
        let traces = |bench: Bench, which: &str| {
            bench.run(&["test", CHEAP, "-n", "2", "--out", "out", "--traces", which]);
            (bench.traces("out"), bench.path("out").exists())
        };
        let names = |ending: &str| [1, 2].map(|k| format!("initial-election/{k:06}-{}.{ending}", seed(k))).to_vec();
        assert_eq!(traces(Bench::new(), "all").0, names("log.zst"));
        assert_eq!(traces(Bench::impostor("panics"), "all").0, names("log"));
        assert_eq!(traces(Bench::new(), "failed"), (vec![], true));
        assert_eq!(traces(Bench::impostor("panics"), "failed").0, names("log"));
        assert_eq!(traces(Bench::new(), "none"), (vec![], true));
        assert_eq!(traces(Bench::impostor("panics"), "none"), (vec![], true));
    }

    #[test]
    fn nothing_is_stored_without_traces_and_folder() {
        let bench = Bench::new();
        bench.run(&["test", CHEAP, "-n", "2", "--traces", "none"]).says(0, &["2 runs passed"]);
        assert_eq!(fs::read_dir(bench.path("")).expect("it is there").count(), 0);
        bench.run(&["test", CHEAP, "-n", "2", "--traces", "failed"]).says(0, &["results in raftlab-runs/"]);
    }

    #[test]
    fn trace_recorded_afterwards_is_identical() {
        let trace = |which: &str| {
            let bench = Bench::impostor("panics");
            bench.run(&["test", CHEAP, "-n", "1", "--out", "out", "--traces", which]);
            fs::read(bench.path("out").join(&bench.traces("out")[0])).expect("it is there")
        };
        assert!(trace("failed") == trace("all"));
    }

    #[test]
    fn every_campaign_gets_its_own_folder() {
        let bench = Bench::new();
        for _ in 0..2 {
            bench.run(&["test", CHEAP, "-n", "1"]).says(0, &["traces in raftlab-runs/"]);
        }
        let entries = fs::read_dir(bench.path("raftlab-runs")).expect("it was made").flatten();
        assert_eq!(entries.filter(|entry| entry.path().is_dir()).count(), 2);
    }

    #[test]
    fn runs_beyond_the_trace_budget_are_reported() {
        let bench = Bench::new();
        let arguments = ["test", CHEAP, "-n", "5", "-j", "1", "--out", "out", "--trace-budget"];
        let budget = |size| bench.run(&[&arguments[..], &[size]].concat());
        budget("1B").says(0, &["4 runs left no trace: the trace budget was used up", "(1 file,"]);
        assert_eq!(bench.traces("out").len(), 1);
        // Runs that did not pass have additional space of their own.
        let bench = Bench::impostor("panics");
        let ended = bench.run(&[&arguments[..], &["0"]].concat());
        ended.says(1, &["(5 files,"]);
        assert!(!ended.stderr.contains("left no trace"), "{}", ended.stderr);
    }

    #[test]
    fn invalid_folder_is_reported_before_the_first_run() {
        let bench = Bench::new();
        bench.write("file", "in the way");
        let ended = bench.run(&["test", CHEAP, "--out", "file/out", "--message-format", "json"]);
        ended.says(3, &["error: cannot write traces to file/out", "--traces none"]);
        assert_eq!(ended.text(), "");
        let untraced = ["test", CHEAP, "-n", "1", "--traces", "none"];
        bench
            .run(&[&untraced[..], &["--out", "file/out"]].concat())
            .says(3, &["cannot store results: file/out", "--out"]);
        bench.run(&untraced).says(0, &["1 run passed"]);
    }

    #[test]
    fn file_with_the_name_of_a_test_is_refused() {
        let bench = Bench::new();
        fs::create_dir(bench.path("out")).expect("the folder can be written");
        bench.write("out/initial-election", "in the way");
        campaign(&bench).says(2, &["error: out/initial-election: raftlab did not write this"]);
    }

    /// Limits files to 1,024 bytes. As on a full disk, a write then fails in the middle.
    #[test]
    #[cfg(unix)]
    fn full_disk_leaves_no_partial_traces() {
        let bench = Bench::new();
        let ended =
            bench.shell(&format!("trap '' XFSZ; ulimit -f 2; exec \"$PROGRAM\" test {CHEAP} -n 3 --out out -q"));
        ended.says(3, &["error: cannot store a trace: out/initial-election/00000", "3 runs passed, 0 failed"]);
        assert_eq!(ended.stderr.matches("cannot store a trace").count(), 1, "{}", ended.stderr);
        assert_eq!(bench.traces("out"), Vec::<String>::new());
    }
}

mod grep {
    use super::*;

    #[test]
    fn finds_lines_in_compressed_traces() {
        let bench = Bench::new();
        campaign(&bench).says(0, &[]);
        let ended = bench.run(&["grep", "LEAD S[0-9].* won", "out"]);
        ended.says(0, &[]);
        let form = format!(r"^initial-election/000001-{}:\d+:\d{{3}}\.\d{{6}} LEAD S\d\.1 T\d", seed(1));
        let lines: Vec<&str> = ended.text().lines().collect();
        assert!(is_match(form).expect("valid").eval(lines[0]), "{lines:?}");
        assert!(lines.is_sorted() && lines.len() >= 3, "{lines:?}");
        // The printed number is the number of the line in the trace.
        let number: usize = lines[0].split(':').nth(1).and_then(|text| text.parse().ok()).expect("it is there");
        let trace = bench.run(&["replay", CHEAP, "--iteration", "1"]);
        let line = trace.text().lines().nth(number - 1).expect("the trace is as long");
        assert!(lines[0].ends_with(line), "{line}");
    }

    #[test]
    fn finds_lines_in_plain_traces_and_the_newest_campaign() {
        let bench = Bench::impostor("panics");
        bench.run(&["test", CHEAP, "-n", "2"]).says(1, &[]);
        let ended = bench.run(&["grep", "-i", "ENOUGH"]);
        ended.says(0, &[]);
        assert_eq!(ended.text().lines().count(), 2, "{}", ended.text());
        assert!(bench.run(&["grep", "ENOUGH"]).text().is_empty());
    }

    #[test]
    fn counts_lines_and_lists_files() {
        let bench = Bench::new();
        campaign(&bench).says(0, &[]);
        let name = |iteration| format!("initial-election/{iteration:06}-{}", seed(iteration));
        let counted = bench.run(&["grep", "-c", "TEST", "out"]);
        let all = bench.run(&["grep", "TEST", "out"]);
        let expected: Vec<String> = (1..=3)
            .map(|k| format!("{}:{}", name(k), all.text().lines().filter(|line| line.starts_with(&name(k))).count()))
            .collect();
        assert_eq!(counted.text().lines().collect::<Vec<_>>(), expected);
        // Traces have the same names if only a folder of the campaign or a single trace is searched.
        let folder = bench.run(&["grep", "-c", "TEST", "out/initial-election"]);
        assert_eq!(folder.text(), counted.text());
        let here = bench.shell("cd out/initial-election && \"$PROGRAM\" grep -c TEST .");
        assert_eq!(here.text(), counted.text());
        let file = |iteration| format!("out/{}.log.zst", name(iteration));
        let one = bench.run(&["grep", "-c", "TEST", &file(2)]);
        assert_eq!(one.text().trim_end(), expected[1]);
        // `-l` prints the paths of the files.
        let listed = bench.run(&["grep", "-l", "TEST", "out"]);
        assert_eq!(listed.text().lines().collect::<Vec<_>>(), [1, 2, 3].map(file));
    }

    #[test]
    fn options_select_the_same_lines_as_in_grep() {
        let bench = Bench::new();
        bench.run(&["test", CHEAP, "-n", "1", "--out", "out", "--plain-traces"]).says(0, &[]);
        let name = format!("initial-election/000001-{}", seed(1));
        for options in ["-A 2 VOTE", "-B 3 LEAD", "-C 1 TEST", "-C 3 -A 0 LEAD", "-v LOG", "-v -C 1 LOG", "-F 0.0"] {
            let original = bench.shell(&format!("grep -n -H --label={name} {options} < out/{name}.log"));
            original.says(0, &[]);
            let own = bench.shell(&format!("\"$PROGRAM\" grep {options} out"));
            assert_eq!(own.text(), original.text(), "{options}");
        }
    }

    #[test]
    fn searches_several_folders_and_shows_what_it_names() {
        let bench = Bench::new();
        for slice in ["1", "2"] {
            let ended = bench.run(&["test", CHEAP, "-n", "4", "--out", slice, "--partition", &format!("{slice}/2")]);
            ended.says(0, &["they are compressed", "grep PATTERN"]);
        }
        bench.run(&["merge", "1", "2", "--out", "merged"]).says(0, &[]);
        for folders in [&["1", "2"][..], &["merged"]] {
            let counted = bench.run(&[&["grep", "-c", "TEST"], folders].concat());
            assert_eq!(counted.text().lines().count(), 4, "{}", counted.text());
            let (name, _) = counted.text().split_once(':').expect("a count follows the name");
            assert!(bench.run(&["show", name]).text().contains(" LEAD "), "{name}");
        }
        bench.run(&["test", CHEAP, "-n", "1"]).says(0, &[]);
        let found = bench.run(&["grep", "LEAD"]);
        let (name, _) = found.text().split_once(':').expect("a line follows the name");
        assert!(bench.run(&["show", name]).text().contains(" LEAD "), "{name}");
    }

    #[test]
    fn searches_only_failed_runs_on_request() {
        let bench = Bench::new();
        campaign(&bench).says(0, &[]);
        bench.run(&["grep", "--failed", "S0", "out"]).says(4, &["failed"]);
        bench.write("out/initial-election/000004-x.log", "000.000000 TEST planted\n");
        let ended = bench.run(&["grep", "--failed", "TEST", "out"]);
        assert_eq!((ended.code, ended.text()), (Some(0), "initial-election/000004-x:1:000.000000 TEST planted\n"));
    }

    #[test]
    fn reports_missing_matches_and_traces() {
        let bench = Bench::new();
        campaign(&bench).says(0, &[]);
        let ended = bench.run(&["grep", "no such text", "out"]);
        assert_eq!((ended.code, ended.text(), ended.stderr.as_str()), (Some(1), "", ""));
        bench.run(&["grep", "S0", "nowhere"]).says(2, &["cannot read nowhere"]);
        bench.run(&["grep", "S0"]).says(2, &["there is no campaign in raftlab-runs"]);
        bench.write("out/initial-election/000009-x.log.zst", "this is no zstd");
        for (pattern, code) in [("S0", 0), ("no such text", 3)] {
            bench.run(&["grep", pattern, "out"]).says(code, &["out/initial-election/000009-x.log.zst"]);
        }
    }
}

mod replay {
    use super::*;

    #[test]
    fn replay_reproduces_the_trace_of_the_campaign() {
        let bench = Bench::new();
        campaign(&bench).says(0, &[]);
        let seed = seed(2).to_string();
        let by_iteration = bench.run(&["replay", CHEAP, "--iteration", "2", "-o", "two.log"]);
        by_iteration.says(0, &["passed 2A/initial-election", &seed, "digest"]);
        assert_eq!(by_iteration.text(), "");
        let by_seed = bench.run(&["replay", "TestInitialElection2A", "--seed", &seed]);
        assert_eq!(by_seed.stderr, by_iteration.stderr);
        let replayed = fs::read(bench.path("two.log")).expect("it was written");
        assert!(by_seed.stdout == replayed);
        let stored =
            File::open(bench.path(format!("out/initial-election/000002-{seed}.log.zst"))).expect("it is there");
        assert!(zstd::decode_all(stored).expect("it is whole") == replayed);
    }

    #[test]
    fn campaign_seed_determines_the_run_of_an_iteration() {
        let bench = Bench::new();
        let ended =
            bench.run(&["test", CHEAP, "-n", "2", "--seed", "77", "--traces", "none", "--message-format", "json"]);
        let runs = ended.json_of("run");
        let second = runs.iter().find(|run| run["iteration"] == 2).expect("it was played");
        let digest = second["digest"].as_str().expect("it has one");
        let arguments = ["replay", CHEAP, "--iteration", "2", "--campaign-seed", "77", "-o", "trace"];
        bench.run(&arguments).says(0, &[digest]);
    }

    #[test]
    fn unwritable_trace_is_an_error() {
        let bench = Bench::new();
        bench.write("file", "in the way");
        bench.run(&["replay", CHEAP, "--seed", "1", "-o", "file/trace"]).says(3, &["cannot write file/trace"]);
    }
}
