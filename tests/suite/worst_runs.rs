//! Both limits of the lab lead to the lines of a trace.

use regex::Regex;

use crate::common::Bench;

/// Returns the value and the arguments of each command for a worst run.
fn commands(screen: &str) -> Vec<(u64, String)> {
    let line = Regex::new(r"(?m)^  (\d+) (?:in a second|ms): .* (replay .*)").unwrap();
    line.captures_iter(screen).map(|found| (found[1].parse().unwrap(), found[2].to_owned())).collect()
}

#[test]
fn commands_show_the_worst_moments() {
    let bench = Bench::new();
    let campaign = "$PROGRAM test initial-election 2C/figure8 -n 8 --seed 7 -v";
    let screen = bench.shell(&format!("{campaign} -j 1 --out runs")).stderr;
    let named = commands(&screen);
    assert_eq!(named, commands(&bench.shell(&format!("{campaign} -j 4")).stderr));
    assert_eq!(named, commands(&bench.run(&["merge", "runs", "-v"]).stderr));
    let [(heartbeats, of_heartbeats), (millis, of_election)] = &named[..] else { panic!("{screen}") };
    assert!(screen.contains(&format!("at worst {heartbeats}, ")) && screen.contains(&format!("at worst {millis} ms")));

    let second = bench.shell(&format!("$PROGRAM {of_heartbeats} --only log1"));
    let to = |peer| second.text().matches(&format!("-> S{peer} ")).count() as u64;
    assert_eq!(to(0).max(to(1)), *heartbeats, "{}", second.text());
    let election = bench.shell(&format!("$PROGRAM {of_election} --only lead"));
    assert!(election.text().ends_with(&format!(" elected after {millis} ms\n")), "{}", election.text());
}

#[test]
fn trace_has_the_duration_of_each_election() {
    let bench = Bench::new();
    let line = Regex::new(r"(?m) LEAD S\d+\.\d+ T\d+ elected after (\d+) ms$").unwrap();
    for test in ["figure8-unreliable", "shards-static"] {
        let run = &bench.run(&["test", test, "-n", "1", "--message-format", "json"]).json_of("run")[0];
        let micros = run["reelections_us"].as_array().unwrap();
        let mut measured: Vec<u64> = micros.iter().map(|time| time.as_u64().unwrap() / 1_000).collect();
        let found = bench.run(&["grep", "elected after"]);
        let mut traced: Vec<u64> = line.captures_iter(found.text()).map(|found| found[1].parse().unwrap()).collect();
        measured.sort_unstable();
        traced.sort_unstable();
        assert!(measured.len() > 1);
        assert_eq!(traced, measured, "{test}");
    }
}
