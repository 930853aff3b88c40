//! The three main uses in Go. `tests/suite/own_crate.rs` has them for Rust.
#![cfg(unix)]

use super::Solution;
use super::common::go_cache;
use super::common::three_uses::{OwnRaft, path_with_raftlab};

#[test]
fn three_main_uses_work() {
    let Solution(bench) = Solution::new();
    let settings = format!("export PATH='{}' XDG_CACHE_HOME='{}'", path_with_raftlab(), go_cache().display());
    let erase = "cd src/raft && echo 'package raft' | tee election.go >replication.go && \
                 echo 'func (rf *Raft) RequestVote(args *RequestVoteArgs, reply *RequestVoteReply) {}' >>election.go";
    let own = OwnRaft {
        folder: bench.path("src/raft"),
        shell: &|line| bench.shell(&format!("{settings}; {line}")),
        fast_heartbeats: ["raft.go", "heartbeatInterval = 100", "heartbeatInterval = 40"],
        slow_reelection: ["raft.go", "timeout := ", "timeout := time.Duration(rf.currentTerm)*6*time.Second + "],
        print: ["replication.go", "rf.role = Leader", "rf.role = Leader; println(\"I have won\")"],
        erase: (erase, 2, "Raft is not started"),
    };
    own.check();
}
