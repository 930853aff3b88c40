//! The ordinary commands find mistakes that the course's tests do not reach.

use super::Solution;

#[test]
fn search_goes_past_fast_heartbeats_to_rare_mistakes() {
    let solution = Solution::new()
        .with("raft/raft.go", "heartbeatInterval = 100", "heartbeatInterval = 80")
        .with("raft/raft.go", "atomic.StoreInt32(&rf.dead, 1)", "atomic.StoreInt32(&rf.dead, 1)\n\t<-make(chan int)")
        .with("raft/election.go", " || rf.currentTerm != args.Term", "")
        .with("raft/replication.go", "sorted[(len(sorted)-1)/2]", "sorted[len(sorted)/2]");
    solution
        .run(&["test", "3C/persist1", "3A/initial-election", "-n", "1"])
        .says(1, &["Kill still waits at raft/raft.go"]);
    let search = |tests: &[&str]| {
        let ended = solution.run(&[&["test", "--until-new", "--time-budget", "5m", "-j", "1"], tests].concat());
        ended.says(1, &["going past", "too many heartbeats", "A new problem"]);
        ended.stderr.rsplit("A new problem").next().expect("it is there").to_owned()
    };
    let new = search(&["3A", "--with-x-tests"]);
    assert!(new.contains("a leader without a majority of votes") && new.contains("election.go"), "{new}");
    let new = search(&["3X/swarm-log-4"]);
    assert!(new.contains("a leader that commits too early") && new.contains("the course never uses"), "{new}");
}

#[test]
fn chained_faults_find_a_wrong_answer_and_a_lost_shard() {
    let cases = [
        (
            include_str!("../cases/services/read-takes-an-older-read-of-its-clerk.patch"),
            "kv-chained",
            "results that fit no order",
        ),
        (
            include_str!("../cases/services/departure-forgotten-at-next-configuration.patch"),
            "shards-chained",
            "has not returned",
        ),
    ];
    for (patch, test, finding) in cases {
        let arguments = ["test", test, "-n", "10", "-j", "1", "--fail-fast", "--verdict-only", "--traces", "none"];
        Solution::new().with_services().with_bug(patch).run(&arguments).says(1, &[finding]);
    }
}

/// This leader is silent while a reply is held back, so its follower wins an election in the first try.
#[test]
fn late_snapshot_arises_with_a_leader_that_waits_for_each_reply() {
    let one_at_a_time = "if !rf.calling[peer].TryLock() { return }; defer rf.calling[peer].Unlock(); var reply ";
    let solution = Solution::new()
        .with("raft/raft.go", "type Raft struct {", "type Raft struct {\n\tcalling [3]sync.Mutex")
        .with("raft/replication.go", "peer != rf.me && rf.underWay[peer] == nothing", "false")
        .with("raft/replication.go", "var reply ", one_at_a_time)
        .with("raft/snapshot.go", "var reply ", one_at_a_time);
    let ended = solution.run(&["test", "late-snapshot", "-n", "3", "-v", "--verdict-only", "--traces", "none"]);
    // This leader always tells its commit index before it sends its snapshot, so the third situation cannot arise.
    ended.says(
        0,
        &["targeted situations: 2 of 3 arose", "never arose: a snapshot reaches a follower that has only stored"],
    );
}

#[test]
fn outage_that_the_time_limit_cuts_short_is_not_repeated() {
    let solution = Solution::new().with_services();
    let test = "[[test]]\nname = 'short'\nservice = 'kvraft'\nservers = 3\nsteps = 'chain faults for 1 s'\n";
    solution.0.write("short.toml", &format!("time_limit_s = 39\n{test}"));
    let played = solution.run(&["test", "short.toml", "-n", "1", "-v", "--traces", "all"]);
    played.says(0, &["never arose: ", "all servers are down for seconds"]);
    let found = solution.run(&["grep", "aims at: all servers are down"]);
    let tries = String::from_utf8_lossy(&found.stdout);
    assert_eq!(tries.lines().count(), 1, "{tries}");
}
