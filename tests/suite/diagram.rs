//! `raftlab view`, and the page that it writes.
//!
//! The failing implementations are in `tests/fixtures/impostors`. To run these tests alone, run `cargo build --example
//! impostors` first.

use std::fs;

use serde_json::{Value, json};

use crate::common::Bench;
use crate::common::browser::{browser, load};
use crate::common::diagram::{opens_at_the_failure, report_has_the_states_of_replay, used};

const TEST: &str = "2A/initial-election";

/// Draws the first run of a test, and uses the page. The impostors are those of `rules.rs`.
#[track_caller]
fn shows(impostor: &'static str, test: &str, rule: &str, evidence: &str) {
    let bench = Bench::impostor(impostor);
    let drawn = bench.run(&["view", test, "--iteration", "1", "--out", "page.html"]);
    opens_at_the_failure(&bench, &drawn, rule, evidence);
}

/// The same for an impostor that would also fail a course's test in another way. Its run only has these steps.
#[track_caller]
fn shows_in(impostor: &'static str, servers: usize, steps: &str, rule: &str, evidence: &str) {
    let bench = Bench::impostor(impostor);
    bench.write("mine.toml", &format!("[[test]]\nname = 'own'\nservers = {servers}\nsteps = {steps:?}\n"));
    let drawn = bench.run(&["view", "mine.toml", "--iteration", "1", "--out", "page.html"]);
    opens_at_the_failure(&bench, &drawn, rule, evidence);
}

mod page {
    use super::*;

    #[test]
    #[ignore = "needs a browser"]
    fn shows_a_wrong_vote() {
        shows_in("votes-twice", 3, "sleep 100 ms", "vote uniqueness", "S1.1 voted for S2 in term 1");
    }

    #[test]
    #[ignore = "needs a browser"]
    fn shows_a_leader_without_a_majority() {
        shows_in("wins-with-one-vote", 5, "sleep 100 ms", "quorum certificate", "it had 2 of 5 votes in that term");
    }

    #[test]
    #[ignore = "needs a browser"]
    fn shows_an_entry_that_only_the_leader_has() {
        let evidence = "of 3 servers only S2 has that entry";
        shows("commits-at-once", "2B/basic-agree", "commit certificate", evidence);
    }

    #[test]
    #[ignore = "needs a browser"]
    fn shows_logs_that_do_not_match() {
        let evidence = "the entries of that term begin at index 1 in the log of S0.3";
        shows("restamps-log", "2C/persist1", "log matching", evidence);
    }

    #[test]
    #[ignore = "needs a browser"]
    fn shows_a_term_lost_in_a_crash() {
        let steps = "sleep 1 s\nrestart S0\nsleep 100 ms";
        shows_in("forgets-everything", 3, steps, "term monotonicity", "S0.2 reported term 0");
    }

    #[test]
    #[ignore = "needs a browser"]
    fn shows_an_acknowledged_entry_lost_in_a_crash() {
        let evidence = "after a restart, the log of S1.2 ends at index 0";
        shows("forgets-log", "2C/persist1", "durable acknowledgements", evidence);
    }

    #[test]
    #[ignore = "needs a browser"]
    fn shows_a_wrong_snapshot() {
        let evidence = "S1.1 applied a snapshot through index 9";
        shows("spoils-snapshots", "2D/snapshot-install", "snapshot", evidence);
    }

    #[test]
    #[ignore = "needs a browser"]
    fn shows_a_duplicate_write() {
        shows("kv-repeats-writes", "3A/kv-one-key", "exactly once", "2 times, but was written once");
    }

    #[test]
    #[ignore = "needs a browser"]
    fn shows_a_stale_read() {
        let evidence = "although before that C1 read key 1 from";
        shows("kv-reads-its-own-state", "3A/kv-one-partition", "stale read", evidence);
    }

    /// Only a run that raftlab plays itself shows the true state of every server.
    #[test]
    #[ignore = "needs a browser"]
    fn opens_a_stored_trace_at_its_failure() {
        let bench = Bench::impostor("forgets-everything");
        bench.run(&["test", "2C/persist1", "-n", "1", "--out", "out"]).says(1, &[]);
        let trace = format!("out/{}", bench.traces("out")[0]);
        for (source, has_states) in [(&*trace, false), ("2C/persist1 --iteration 1", true)] {
            bench.shell(&format!("\"$PROGRAM\" view {source} --out page.html")).says(0, &[]);
            let Some(found) = used(&bench, "page.html") else { return };
            assert_eq!(found["rule"], "durable acknowledgements", "{found}");
            assert_eq!((&found["hasStates"], &found["broken"]), (&json!(has_states), &json!([])), "{found}");
            assert_eq!(found["variables"] == 0, !has_states, "a trace does not tell the state: {found}");
            assert_eq!(
                found["source"].as_str().is_some_and(|text| text.starts_with("unknown")),
                !has_states,
                "{found}"
            );
        }
    }

    #[test]
    #[ignore = "needs a browser"]
    fn of_a_report_has_the_states_of_replay() {
        for (impostor, test) in [
            ("votes-twice", TEST),
            ("commits-at-once", "2B/basic-agree"),
            ("restamps-log", "2C/persist1"),
            ("forgets-log", "2C/persist1"),
            ("forgets-everything", "2C/persist1"),
            ("spoils-snapshots", "2D/snapshot-install"),
        ] {
            let bench = Bench::impostor(impostor);
            report_has_the_states_of_replay(&bench, &|arguments| bench.run(arguments), test);
        }
    }

    #[test]
    #[ignore = "needs a browser"]
    fn draws_each_delivery_of_a_duplicated_request() {
        let bench = Bench::new();
        let steps = "duplicate 1000 of 1000 requests\nsleep 5 s";
        bench.write("twice.toml", &format!("[[test]]\nname = 'twice'\nservers = 3\nsteps = '''{steps}'''\n"));
        bench.run(&["view", "twice.toml", "--seed", "1", "--out", "page.html"]).says(0, &["passed"]);
        let Some(found) = used(&bench, "page.html") else { return };
        assert_eq!(found["deliveries"], json!([true, true]), "{found}");
    }

    #[test]
    #[ignore = "needs a browser"]
    fn opens_at_the_time_in_a_link() {
        let bench = Bench::new();
        bench.run(&["view", TEST, "--seed", "1", "--out", "page.html"]).says(0, &["passed"]);
        let Some(found) = used(&bench, "page.html#t=0.200000") else { return };
        assert_eq!((&found["rule"], &found["at"]), (&Value::Null, &json!(200_000)), "{found}");
    }

    /// In a student's feedback, all diagrams but the first are in closed sections.
    #[test]
    #[ignore = "needs a browser"]
    fn waits_until_it_is_visible() {
        let bench = Bench::new();
        bench.run(&["view", "2C/persist1", "--seed", "1", "--out", "page.html"]).says(0, &[]);
        let page = fs::read_to_string(bench.path("page.html")).expect("the page was written");
        let frame = page.replace('&', "&amp;").replace('"', "&quot;");
        // Sizes only change when the browser draws, which virtual time does not wait for. So this takes real time. The browser
        // prints the page once it has loaded, and an open document in another frame delays that.
        let open = "const [frame, other] = document.querySelectorAll('iframe');
            const pause = () => new Promise(resolve => setTimeout(resolve, 200));
            other.contentDocument.open();
            setTimeout(() => other.contentDocument.close(), 120000);
            (async () => {
                while (!frame.contentDocument.getElementById('test')?.textContent) await pause();
                await pause();
                frame.hidden = false;
                while (!frame.contentWindow.raftlab.ready) await pause();
                document.title = `${frame.contentDocument.querySelectorAll('.server').length} states`;
                other.contentDocument.close();
            })();";
        let frames = format!("<iframe hidden width=1100 height=700 srcdoc=\"{frame}\"></iframe><iframe></iframe>");
        bench.write("outer.html", &format!("{frames}<script>{open}</script>"));
        let Some(browser) = browser() else { return };
        let (dom, console) = load(&browser, &bench.path("outer.html"), &[]);
        assert!(dom.contains("<title>3 states</title>") && console.is_empty(), "{console:?}");
    }

    /// Text from an implementation is only text.
    #[test]
    #[ignore = "needs a browser"]
    fn runs_no_script_from_a_trace() {
        let bench = Bench::new();
        let hostile = "</script><script>document.title = 1</script><img src=x onerror=alert(1)>";
        let trace = format!(
            "000.000000 TEST begin, servers: 3\n000.000000 TEST start S0.1\n000.100000 INFO S0.1 T0 {hostile}\n\
             000.200000 TEST check failed: {hostile}: S0.1 {hostile}\n000.200000 TEST finding {}\n",
            json!({ "rule": hostile, "servers": ["S0"], "facts": [{ "kind": "not-written", "text": hostile }] })
        );
        bench.write("hostile.log", &trace);
        bench.run(&["view", "hostile.log", "--out", "page.html"]).says(0, &[]);
        let Some(found) = used(&bench, "page.html") else { return };
        assert_eq!(found["rule"], hostile, "{found}");
    }
}

mod command {
    use super::*;

    #[test]
    fn writes_a_new_file_unless_told_otherwise() {
        let bench = Bench::new();
        let ended = bench.shell(&format!("TMPDIR=. \"$PROGRAM\" view {TEST} --seed 1 --no-open"));
        ended.says(0, &["passed 2A/initial-election, seed 0x0000000000000001"]);
        let path = ended.text().trim_end();
        assert!(path.contains("raftlab-2A-initial-election-0x0000000000000001-"), "{path}");
        let page = fs::read_to_string(bench.path(path)).expect("the page was written");
        assert!(page.starts_with("<!DOCTYPE html>") && page.trim_end().ends_with("</html>"));
    }

    #[test]
    #[cfg(target_os = "linux")]
    fn starts_the_chosen_browser_or_says_what_to_open() {
        let bench = Bench::new();
        let view = format!("PATH=. TMPDIR=$PWD WSL_DISTRO_NAME=Ubuntu \"$PROGRAM\" view {TEST} --seed 1");
        bench.shell(&format!("BROWSER= {view}")).says(0, &["cannot start a browser", r"\\wsl.localhost\Ubuntu\"]);
        bench.write("browser", "#!/bin/sh\necho \"opened $1\" >pipe\n");
        let line = format!("mkfifo pipe && chmod +x browser && BROWSER=./browser {view} && timeout 60 cat pipe >&2");
        bench.shell(&line).says(0, &["opened /", ".html"]);
    }

    #[test]
    fn draws_the_same_page_for_the_same_run() {
        let bench = Bench::new();
        let [first, second] = ["a.html", "b.html"].map(|name| {
            bench.run(&["view", TEST, "--seed", "7", "--out", name]).says(0, &[]);
            fs::read(bench.path(name)).expect("the page was written")
        });
        assert!(first == second);
    }

    /// The page contains everything up to the never yields.
    #[test]
    fn draws_a_run_that_never_ends() {
        let bench = Bench::impostor("never-yields");
        let many = ["view", "2A/many-elections", "--iteration", "1", "--stuck-after", "1s", "--out", "page.html"];
        bench.run(&many).says(0, &["error: the code runs or blocks without end"]);
        let page = fs::read_to_string(bench.path("page.html")).expect("the page was written");
        assert!(page.contains("\"rule\":\"never yields\"") && page.contains("\"servers\":7"), "{page}");
    }

    #[test]
    fn reports_wrong_usage() {
        let bench = Bench::new();
        bench.run(&["view", TEST]).says(2, &["there is no file 2A/initial-election", "--seed"]);
        bench.run(&["view", "2A", "--seed", "1"]).says(2, &["is not one test"]);
        bench.run(&["view", "."]).says(2, &[". is a directory"]);
        bench.write("notes.txt", "no trace\n");
        bench.run(&["view", "notes.txt"]).says(2, &["notes.txt is not a trace"]);
        bench.run(&["view", TEST, "--seed", "1", "--out", "missing/page.html"]).says(3, &["cannot write the page"]);
    }

    #[test]
    #[ignore = "needs a browser"]
    fn is_linked_in_reports() {
        let bench = Bench::impostor("votes-twice");
        bench.run(&["test", TEST, "-n", "2", "--out", "out", "--html", "last night.html"]).says(1, &[]);
        let report = fs::read_to_string(bench.path("last night.html")).expect("the report was written");
        let link = report.split("<a href=\"").nth(1).and_then(|rest| rest.split('"').next()).expect("it has a link");
        assert!(link.starts_with("last%20night-diagrams/2A-initial-election-0x"), "{link}");
        let Some(found) = used(&bench, &link.replace("%20", " ")) else { return };
        assert_eq!((&found["rule"], &found["broken"]), (&json!("one leader"), &json!([])), "{found}");
        assert_eq!(found["headline"], "there was not exactly one leader", "{found}");
        assert_eq!((&found["verdict"], &found["hasStates"]), (&json!("failed its test"), &json!(true)), "{found}");

        // `raftlab report` runs nothing.
        bench.run(&["report", "out", "--html", "last night.html"]).says(0, &[]);
        let Some(found) = used(&bench, &link.replace("%20", " ")) else { return };
        assert_eq!((&found["hasStates"], &found["variables"]), (&json!(false), &json!(0)), "{found}");
    }

    #[test]
    fn is_named_in_reports() {
        let bench = Bench::impostor("votes-twice");
        bench.run(&["test", TEST, "-n", "1", "--traces", "none", "--html", "night.html"]).says(1, &[]);
        let report = fs::read_to_string(bench.path("night.html")).expect("the report was written");
        let command = report.lines().find_map(|line| line.strip_prefix("  view    ")).expect("it names the command");
        bench.shell(&format!("{command} --out page.html")).says(0, &["error: there was not exactly one leader"]);
    }
}
