//! Implementations that break the rules. raftlab must name the rule, the servers and the
//! evidence.
//!
//! The implementations are in `tests/fixtures/impostors`. To run these tests alone, run `cargo build --example impostors`
//! first.

use crate::common::expected::{Expected, expect};

/// Creates a test for each entry.
macro_rules! broken {
    ($($(#[$mark:meta])* $name:ident: $expected:expr,)*) => {
        $(#[test]
        $(#[$mark])*
        fn $name() {
            expect($expected);
        })*
    };
}

broken! {
    second_leader_in_a_term_is_reported: Expected {
        rule: "election safety",
        impostor: "leader-always",
        test: "2A/initial-election",
        outcome: "violated",
        servers: &["S0", "S1"],
        evidence: "S1.1 became the leader of term 1",
    },

    term_lost_in_a_crash_is_reported: Expected {
        rule: "term monotonicity",
        impostor: "forgets-everything",
        test: "2C/persist1",
        outcome: "violated",
        servers: &["S0"],
        evidence: "S0.2 reported term 0",
    },

    different_commands_at_an_index_are_reported: Expected {
        rule: "state machine safety",
        impostor: "wrong-command",
        test: "2A/initial-election",
        outcome: "violated",
        servers: &["S0", "S1"],
        evidence: "S1.1 applied 1 at index 1",
    },

    skipped_index_is_reported: Expected {
        rule: "apply order",
        impostor: "gap",
        test: "2A/initial-election",
        outcome: "violated",
        servers: &["S1"],
        evidence: "S1.1 applied 7 at index 2",
    },

    changed_snapshot_is_reported: Expected {
        rule: "snapshot",
        impostor: "spoils-snapshots",
        test: "2D/snapshot-install",
        outcome: "violated",
        servers: &["S0", "S1"],
        evidence: "S1.1 applied a snapshot through index 9",
    },

    second_vote_in_a_term_is_reported: Expected {
        rule: "vote uniqueness",
        impostor: "votes-twice",
        test: "2A/initial-election",
        outcome: "violated",
        servers: &["S1", "S0", "S2"],
        evidence: "S1.1 voted for S2 in term 1",
    },

    leader_without_a_majority_is_reported: Expected {
        rule: "quorum certificate",
        impostor: "wins-with-one-vote",
        test: "2B/backup",
        outcome: "violated",
        servers: &["S0"],
        evidence: "it had 2 of 5 votes in that term, including its own: {S0, S1}",
    },

    heartbeats_from_a_follower_are_reported: Expected {
        rule: "message roles",
        impostor: "poses-as-leader",
        test: "2A/initial-election",
        outcome: "violated",
        servers: &["S0"],
        evidence: "which only the leader of that term may do",
    },

    ignored_higher_term_is_reported: Expected {
        rule: "term rule",
        impostor: "ignores-terms",
        test: "2A/initial-election",
        outcome: "violated",
        servers: &["S1", "S0"],
        evidence: "and still reported term 0 after that",
    },

    frequent_heartbeats_are_reported: Expected {
        rule: "heartbeat rate",
        impostor: "beats-too-often",
        test: "2A/initial-election",
        outcome: "violated",
        servers: &["S0", "S1"],
        evidence: "11 AppendEntries without entries",
    },

    entry_that_is_sent_again_and_again_is_reported: Expected {
        rule: "repeated request",
        impostor: "repeats-entry",
        test: "2B/basic-agree",
        outcome: "violated",
        servers: &["S0", "S1"],
        evidence: "the same AppendEntries, with 1 entries after index 0, another 101 times",
    },

    requests_from_an_idle_follower_are_reported: Expected {
        rule: "idle traffic",
        impostor: "chatters",
        test: "2A/initial-election",
        outcome: "violated",
        servers: &["S2", "S0"],
        evidence: "in an idle cluster, only the leader sends requests",
    },

    missing_election_is_reported: Expected {
        rule: "re-election",
        impostor: "silent",
        test: "2B/basic-agree",
        outcome: "violated",
        servers: &["S0", "S1", "S2"],
        evidence: "5 s later, none of them leads the newest term",
    },

    needless_resignation_is_reported: Expected {
        rule: "stable leader",
        impostor: "resigns",
        test: "2A/initial-election",
        outcome: "violated",
        servers: &["S0"],
        evidence: "S0.1 gave up its leadership",
    },

    command_that_is_never_applied_is_reported: Expected {
        rule: "catch-up",
        impostor: "shelves-commands",
        test: "2C/persist1",
        outcome: "violated",
        servers: &["S0"],
        evidence: "nothing after it for 10 s",
    },

    missing_first_heartbeat_is_reported: Expected {
        rule: "first heartbeat",
        impostor: "idle-leader",
        test: "2A/re-election",
        outcome: "violated",
        servers: &["S0"],
        evidence: "had sent nothing to S1, S2",
    },

    repeated_snapshot_is_reported: Expected {
        rule: "snapshot traffic",
        impostor: "repeats-snapshot",
        test: "2A/initial-election",
        outcome: "violated",
        servers: &["S0", "S1"],
        evidence: "it had sent it 21 times",
    },

    duplicate_write_is_reported: Expected {
        rule: "exactly once",
        impostor: "kv-repeats-writes",
        test: "3A/kv-one-key",
        outcome: "violated",
        servers: &[],
        evidence: "2 times, but was written once: C2's Append",
    },

    stale_read_is_reported: Expected {
        rule: "stale read",
        impostor: "kv-reads-its-own-state",
        test: "3A/kv-one-partition",
        outcome: "violated",
        servers: &[],
        evidence: "although before that C1 read key 1 from",
    },

    value_that_nobody_wrote_is_reported: Expected {
        rule: "linearizability",
        impostor: "kv-echoes-keys",
        test: "3A/kv-basic",
        outcome: "violated",
        servers: &[],
        evidence: "a value that nobody wrote",
    },

    answer_of_the_clerk_itself_is_reported: Expected {
        rule: "unconfirmed result",
        impostor: "kv-remembers-writes",
        test: "3A/kv-basic",
        outcome: "violated",
        servers: &[],
        evidence: "it had sent no request and got no reply",
    },

    service_without_snapshots_is_reported: Expected {
        rule: "size limit",
        impostor: "kv-never-snapshots",
        test: "3B/kv-snapshot-size",
        outcome: "violated",
        servers: &["S0"],
        evidence: "still had not taken a snapshot",
    },

    different_configurations_are_reported: Expected {
        rule: "configuration agreement",
        impostor: "controller-draws-groups",
        test: "4A/controller-multi",
        outcome: "violated",
        servers: &[],
        evidence: "got configuration ",
    },

    unbalanced_shards_are_reported: Expected {
        rule: "shard balance",
        impostor: "controller-feeds-the-first",
        test: "4A/controller-basic",
        outcome: "violated",
        servers: &[],
        evidence: "in configuration 2, group 1 has 10 shards and group 2 has 0",
    },

    unnecessary_shard_moves_are_reported: Expected {
        rule: "minimal moves",
        impostor: "controller-deals-anew",
        test: "4A/controller-minimal",
        outcome: "violated",
        servers: &[],
        evidence: "shards changed their group; 3 are enough",
    },

    outdated_configuration_is_reported: Expected {
        rule: "configuration order",
        impostor: "controller-answers-from-memory",
        test: "4X/controller-deposed-queries",
        outcome: "violated",
        servers: &[],
        evidence: "no order of the requests explains the configurations",
    },

    shard_with_two_groups_is_reported: Expected {
        rule: "shard owner",
        impostor: "shards-clings",
        test: "4B/shards-static",
        outcome: "violated",
        servers: &["S4", "S7"],
        evidence: "S7.1 of group 101 serves shard 4 since",
    },

    #[ignore = "slow"]
    missing_shard_data_is_reported: Expected {
        rule: "shard progress",
        impostor: "shards-hides-arrivals",
        test: "4X/shards-back-and-forth",
        outcome: "violated",
        servers: &["S7"],
        evidence: "of group 101 has waited for the data of shard",
    },

    #[ignore = "slow"]
    unneeded_shard_data_is_reported: Expected {
        rule: "shard deletion",
        impostor: "shards-keeps-all",
        test: "4X/shards-back-and-forth",
        outcome: "violated",
        servers: &["S4"],
        evidence: "which it stopped serving at",
    },

    contradictory_state_is_reported: Expected {
        rule: "state truth",
        impostor: "crowns-itself",
        test: "2A/initial-election",
        outcome: "violated",
        servers: &["S0"],
        evidence: "but `Raft::inspect` showed term 1 and the role Leader",
    },

    unsaved_vote_is_reported: Expected {
        rule: "durable before visible",
        impostor: "erases-itself",
        test: "2C/persist1",
        outcome: "violated",
        servers: &["S1"],
        evidence: "by then it had saved term 0, no vote",
    },

    loss_of_acknowledged_entries_is_reported: Expected {
        rule: "durable acknowledgements",
        impostor: "forgets-log",
        test: "2C/persist1",
        outcome: "violated",
        servers: &["S1"],
        evidence: "after a restart, the log of S1.2 ends at index 0",
    },

    changed_entry_terms_are_reported: Expected {
        rule: "log matching",
        impostor: "restamps-log",
        test: "2C/persist1",
        outcome: "violated",
        servers: &["S0"],
        evidence: "the entries of that term begin at index 1 in the log of S0.3",
    },

    appended_entry_of_an_old_term_is_reported: Expected {
        rule: "leader append-only",
        impostor: "appends-old-terms",
        test: "2B/basic-agree",
        outcome: "violated",
        servers: &["S2"],
        evidence: "it appended an entry of term 0 at index 1",
    },

    leader_without_committed_entries_is_reported: Expected {
        rule: "leader completeness",
        impostor: "wins-empty-handed",
        test: "2C/persist1",
        outcome: "violated",
        servers: &["S0"],
        evidence: "became leader of term 2, and its log ends at index 0",
    },

    commit_without_a_majority_is_reported: Expected {
        rule: "commit certificate",
        impostor: "commits-at-once",
        test: "2B/basic-agree",
        outcome: "violated",
        servers: &["S2"],
        evidence: "of 3 servers only S2 has that entry",
    },

    applied_uncommitted_entry_is_reported: Expected {
        rule: "commit rule",
        impostor: "applies-at-once",
        test: "2B/basic-agree",
        outcome: "violated",
        servers: &["S2"],
        evidence: "it applied index 1",
    },

    match_index_beyond_the_log_is_reported: Expected {
        rule: "match truth",
        impostor: "overrates-followers",
        test: "2B/basic-agree",
        outcome: "violated",
        servers: &["S2", "S0"],
        evidence: "the log of S0 ends at index 0",
    },

    false_acknowledgement_is_reported: Expected {
        rule: "reply truth",
        impostor: "accepts-appends",
        test: "2B/basic-agree",
        outcome: "violated",
        servers: &["S0", "S2"],
        evidence: "its log ends at index 0",
    },

    decreasing_commit_index_is_reported: Expected {
        rule: "falling commit index",
        impostor: "forgets-commits",
        test: "2B/basic-agree",
        outcome: "violated",
        servers: &["S2"],
        evidence: "it was 2 before",
    },

    missing_term_in_a_reply_is_reported: Expected {
        rule: "reply term",
        impostor: "omits-terms",
        test: "2A/initial-election",
        outcome: "violated",
        servers: &["S1", "S0"],
        evidence: "with term 0",
    },

    vote_kept_in_a_new_term_is_reported: Expected {
        rule: "vote reset",
        impostor: "keeps-votes",
        test: "2B/rejoin",
        outcome: "violated",
        servers: &["S2"],
        evidence: "its vote is still for",
    },

    needless_refusal_is_reported: Expected {
        rule: "needless refusal",
        impostor: "refuses-appends",
        test: "2B/basic-agree",
        outcome: "violated",
        servers: &["S0", "S2"],
        evidence: "its log has that entry of term 0",
    },

    request_about_missing_entries_is_reported: Expected {
        rule: "request truth",
        impostor: "misquotes-log",
        test: "2B/basic-agree",
        outcome: "violated",
        servers: &["S2"],
        evidence: "it has nothing at index 2",
    },

    unrecorded_vote_is_reported: Expected {
        rule: "grant rule",
        impostor: "forgets-votes",
        test: "2A/initial-election",
        outcome: "violated",
        servers: &["S1", "S0"],
        evidence: "its voted_for is none",
    },

    leader_without_an_election_is_reported: Expected {
        rule: "role transitions",
        impostor: "leads-unelected",
        test: "2A/initial-election",
        outcome: "violated",
        servers: &["S0"],
        evidence: "it is the leader in term 1",
    },

    missing_snapshot_is_reported: Expected {
        rule: "snapshot pair",
        impostor: "loses-snapshots",
        test: "2D/snapshot-basic",
        outcome: "violated",
        servers: &["S0"],
        evidence: "no snapshot is saved with it",
    },

    needless_timer_restart_is_reported: Expected {
        rule: "timer rule",
        impostor: "postpones-elections",
        test: "2A/initial-election",
        outcome: "violated",
        servers: &["S2"],
        evidence: "S2.1 moved its election deadline",
    },
}
