//! Where campaigns are stored, how they are found again, and what `raftlab clean` removes.
#![cfg(unix)]

use std::fs::{self, File};

use crate::common::{Bench, Ended};

const TEST: &str = "$PROGRAM test initial-election -n 2 --reference";

fn repository() -> Bench {
    let bench = Bench::new();
    bench.shell("mkdir -p src/raft && echo 'module 6.5840' >src/go.mod").says(0, &[]);
    bench
}

/// Runs a command with a cache of its own, because `clean` empties it.
fn shell(bench: &Bench, line: &str) -> Ended {
    bench.shell(&format!("export RAFTLAB_CACHE=$PWD/cache; set -e; {line}"))
}

fn lines(bench: &Bench, line: &str) -> Vec<String> {
    let ended = shell(bench, line);
    ended.says(0, &[]);
    ended.text().lines().map(str::to_owned).collect()
}

#[test]
fn results_stay_out_of_the_hand_in_and_of_git() {
    if !crate::common::installed("git", "git") {
        return;
    }
    let bench = repository();
    shell(&bench, &format!("git init -q; {TEST}; cd src; {TEST}; cd raft; {TEST}")).says(0, &["in raftlab-runs/"]);
    assert_eq!(lines(&bench, "find src -type f"), ["src/go.mod"]);
    assert_eq!(lines(&bench, "git status --porcelain -uall"), ["?? src/go.mod"]);
    assert_eq!(lines(&bench, "cd src/raft; cat raftlab-runs/*/results.jsonl").len(), 2);
    assert_eq!(lines(&bench, "cd src; $PROGRAM grep -l leads").len(), 2);
    for removed in ["raftlab-runs", "../.raftlab-runs"] {
        assert_eq!(lines(&bench, &format!("cd src; rm -r {removed}; {TEST}; ls raftlab-runs/")).len(), 1);
    }
}

#[test]
fn folder_of_an_earlier_release_does_not_grow() {
    let bench = repository();
    shell(&bench, &format!("cd src; mkdir raftlab-runs; {TEST}; $PROGRAM grep leads")).says(0, &[]);
    assert_eq!(lines(&bench, "find src -type f ! -name '.*ignore'"), ["src/go.mod"]);
    assert_eq!(lines(&bench, "$PROGRAM clean; find . -name '*raftlab*'"), [""; 0]);
}

#[test]
fn commands_that_start_together_get_their_own_folders() {
    let bench = repository();
    let together = format!("cd src; for _ in 1 2 3 4 5 6; do {TEST} & done; wait; cat raftlab-runs/*/results.jsonl");
    assert_eq!(lines(&bench, &together).len(), 12);
}

#[test]
fn clean_only_removes_what_raftlab_has_written() {
    let bench = repository();
    let campaigns =
        format!("{TEST} --out named; cd src; {TEST}; {TEST} --out raftlab-runs/a; {TEST} --out raftlab-runs/busy");
    shell(&bench, &campaigns).says(0, &[]);
    shell(&bench, "ln -s $PWD/named src/raftlab-runs/link").says(0, &[]);
    bench.write("src/raftlab-runs/a/initial-election/notes.log", "mine");
    let lock = File::open(bench.path("src/raftlab-runs/busy/.lock")).expect("it is there");
    lock.lock().expect("the command has ended");
    let before = lines(&bench, "find . | sort");
    shell(&bench, "$PROGRAM clean --dry-run; $PROGRAM clean --cache").says(0, &["would remove ", "removed nothing"]);
    assert_eq!(lines(&bench, "find . | sort"), before);

    shell(&bench, "cd src/raft; $PROGRAM clean").says(0, &["busy that a running raftlab uses"]);
    assert_eq!(lines(&bench, "ls src/raftlab-runs/"), ["a", "busy", "link"]);
    assert_eq!(lines(&bench, "cd src/raftlab-runs/a; find . -type f"), ["./initial-election/notes.log"]);
    assert_eq!([bench.traces("named").len(), bench.traces("src/raftlab-runs/busy").len()], [2, 2]);
}

#[test]
fn earlier_campaign_is_that_of_the_same_sources() {
    let bench = Bench::impostor("forgets-votes");
    for folder in ["one", "other"] {
        fs::create_dir_all(bench.path(folder).join("deep")).expect("it can be made");
        bench.write(&format!("{folder}/Cargo.toml"), "[package]\nname = \"impostors\"\n");
    }
    let test =
        |folder: &str, out: &str| shell(&bench, &format!("cd {folder}; $PROGRAM test initial-election -n 2 {out}"));
    test("one", "--out ../first").says(1, &[]);
    assert!(!test("other", "--out ../second").stderr.contains("Still there"));
    test("one/deep", "").says(1, &["Still there: "]);
}

#[test]
fn clean_keeps_the_copies_of_a_user() {
    let bench = repository();
    let copies = "old=$(ls raftlab-runs/); cp -a raftlab-runs/$old raftlab-runs/KEEP-$old; cp -a raftlab-runs/$old raftlab-runs/$old.1";
    shell(&bench, &format!("cd src; {TEST}; {copies}; cp -a ../src ../copy")).says(0, &["use `zip -ry`"]);
    shell(&bench, "cd copy; $PROGRAM clean --results").says(0, &["removed nothing"]);
    shell(&bench, "$PROGRAM clean --results").says(0, &["keeping ", "/KEEP-"]);
    assert_eq!(lines(&bench, "cat src/raftlab-runs/*/results.jsonl").len(), 4);
}

#[test]
fn clean_knows_the_campaigns_of_earlier_releases_by_their_names() {
    let bench = Bench::new();
    shell(&bench, &format!("{TEST}; cd raftlab-runs; rm */.raftlab-*; old=$(ls); cp -a $old $old-keep")).says(0, &[]);
    shell(&bench, "$PROGRAM clean --results").says(0, &[]);
    assert!(matches!(&lines(&bench, "ls raftlab-runs")[..], [only] if only.ends_with("-2A-keep")));
}

#[test]
fn empty_gitignore_is_repaired() {
    let bench = repository();
    assert_eq!(
        lines(
            &bench,
            &format!("cd src; {TEST}; : >../.raftlab-runs/.gitignore; {TEST}; cat ../.raftlab-runs/.gitignore")
        ),
        ["*"]
    );
}

#[test]
fn link_that_leads_nowhere_is_named() {
    let bench = Bench::new();
    shell(&bench, &format!("ln -s gone raftlab-runs; {TEST}"))
        .says(3, &["raftlab-runs is a link to gone, which does not exist"]);
}

/// Returns a crate in the folder `one`, whose first test fails.
fn failing_crate() -> Bench {
    let bench = Bench::impostor("forgets-votes");
    fs::create_dir(bench.path("one")).expect("it can be made");
    bench.write("one/Cargo.toml", "[package]\nname = \"impostors\"\n");
    shell(&bench, "cd one; $PROGRAM test initial-election -n 2").says(1, &[]);
    bench
}

#[test]
fn open_problems_survive_all_but_a_whole_clean() {
    let bench = failing_crate();
    shell(&bench, "mv one other; cd other; $PROGRAM replay").says(1, &["problem 1 of"]);
    let confirm = "$PROGRAM check initial-election --confirm";
    for before in ["test basic-agree -n 1 --rules none --out night --resume", "clean --results"] {
        shell(&bench, &format!("cd other; $PROGRAM {before} || test $? = 1; {confirm}")).says(1, &["Still there: "]);
    }
    shell(&bench, &format!("cd other; $PROGRAM clean; test ! -e raftlab-runs; {confirm}"))
        .says(2, &["no earlier problem"]);
}

#[test]
fn damaged_record_is_named_and_stays() {
    let bench = failing_crate();
    let line = "cd one; echo mine | tee raftlab-runs/.problems-*; $PROGRAM test initial-election -n 2";
    shell(&bench, line).says(1, &["earlier problems are unknown: raftlab-runs/.problems-", "remove this file"]);
    assert_eq!(lines(&bench, "cd one; $PROGRAM clean; cat raftlab-runs/.problems-*"), ["mine"]);
}

#[test]
fn large_results_get_a_note_and_linked_files_count_once() {
    let bench = Bench::new();
    shell(&bench, "mkdir -p raftlab-runs/old").says(0, &[]);
    let sparse = File::create(bench.path("raftlab-runs/old/a")).expect("it is new");
    fs::hard_link(bench.path("raftlab-runs/old/a"), bench.path("raftlab-runs/old/b")).expect("links can be made");
    for (bytes, has_note) in [(600_000_000, false), (1_100_000_000, true)] {
        sparse.set_len(bytes).expect("it can grow");
        assert_eq!(shell(&bench, TEST).stderr.contains("take more than 1 GB"), has_note);
    }
}
