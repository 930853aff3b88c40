//! The tests of the labs that only exist in Go. Source: `lab-spec/services.md`, with the edition of 2026.
//!
//! | File | Part |
//! |---|---|
//! | `calls`, `clients` | Checks of single calls; clients that work side by side |
//! | `single_2024` | 2 of 2024: one server |
//! | `single`, `lock` | 2: one server with versions, and the lock |
//! | `machine` | 4A: the replicated state machine |
//! | `replicated` | 4B and 4C: the key/value service |
//! | `assignments`, `groups` | 5: the next configuration; joining and leaving |
//! | `shards` | 5A and 5B: shards move |
//! | `controllers` | 5B and 5C: controllers that die or compete |
//! | `directed` | 4X and 5X: what the course leaves out |

mod assignments;
mod calls;
mod clients;
mod controllers;
mod directed;
mod groups;
mod lock;
mod machine;
mod replicated;
mod shards;
mod single;
mod single_2024;

use super::Scenario;
use crate::cluster::GoLab;

macro_rules! scenarios {
    ($($lab:ident => { $($name:literal => $module:ident :: $function:ident ( $($parameter:literal),* );)* })*) => {
        /// All scenarios, each with its lab.
        pub(super) static SCENARIOS: &[(GoLab, Scenario)] = &[
            $($((GoLab::$lab, Scenario {
                name: $name,
                parameters: &[$($parameter),*],
                service: Some(GoLab::$lab.kind()),
                play: |tester| Box::pin($module::$function(tester)),
            }),)*)*
        ];
    };
}

scenarios! {
    Single2024 => {
        "kvsrv-generic" => single_2024::generic("clients");
        "kvsrv-one-key" => single_2024::one_key("clients", "operations");
        "kvsrv-memory-get" => single_2024::memory_get();
        "kvsrv-memory-put" => single_2024::memory_put();
        "kvsrv-memory-append" => single_2024::memory_append();
        "kvsrv-memory-many-puts" => single_2024::memory_many_puts("clerks");
        "kvsrv-memory-many-gets" => single_2024::memory_many_gets("clerks");
        "kvsrv-memory-many-appends" => single_2024::memory_many_appends("operations");
    }
    Single => {
        "kvsrv1-put" => single::put();
        "kvsrv1-concurrent" => single::concurrent("clients");
        "kvsrv1-memory" => single::memory();
        "kvsrv1-unreliable" => single::unreliable("operations");
    }
    Lock => {
        "lock1-basic" => lock::basic();
        "lock1-nested" => lock::nested();
        "lock1-clients" => lock::clients("clients");
    }
    Machine => {
        "rsm1-basic" => machine::basic();
        "rsm1-concurrent" => machine::concurrent();
        "rsm1-leader-failure" => machine::leader_failure();
        "rsm1-leader-partition" => machine::leader_partition();
        "rsm1-restart-replay" => machine::restart_replay();
        "rsm1-shutdown" => machine::shutdown();
        "rsm1-restart-submit" => machine::restart_submit();
        "rsm1-snapshot" => machine::snapshot("max_raft_state");
        "rsm1-own-replies" => directed::own_replies("rounds", "max_raft_state");
    }
    Replicated => {
        "kvraft1-generic" => replicated::generic("clients", "crash", "partitions", "random_keys", "max_raft_state");
        "kvraft1-speed" => replicated::speed("operations", "max_raft_state");
        "kvraft1-one-partition" => replicated::one_partition();
        "kvraft1-snapshot-rpc" => replicated::snapshot_rpc("max_raft_state");
        "kvraft1-snapshot-size" => replicated::snapshot_size("rounds", "max_raft_state");
        "kvraft1-busy-faults" => directed::busy_faults("rounds", "clients", "max_raft_state");
    }
    Sharded => {
        "shardkv1-init-query" => shards::init_query();
        "shardkv1-one-group" => shards::one_group();
        "shardkv1-join" => shards::join();
        "shardkv1-delete" => shards::delete("max_raft_state");
        "shardkv1-join-leave" => shards::join_leave();
        "shardkv1-many-groups" => shards::many_groups();
        "shardkv1-shutdown" => shards::shutdown();
        "shardkv1-progress-shutdown" => shards::progress_shutdown();
        "shardkv1-progress-join" => shards::progress_join();
        "shardkv1-writers" => shards::writers("clients");
        "shardkv1-group-down" => shards::group_down();
        "shardkv1-takeover" => controllers::takeovers("rounds", "returns", "clients", "random_keys", "seconds");
        "shardkv1-competition" => controllers::competition();
        "shardkv1-cut-off-join" => controllers::cut_off_join();
        "shardkv1-busy-moves" => directed::busy_moves("clients", "restarts", "max_raft_state");
    }
}

impl Scenario {
    /// Returns the lab that the scenario tests, if that only exists in Go.
    pub fn go_lab(&self) -> Option<GoLab> {
        SCENARIOS.iter().find(|(_, known)| std::ptr::eq(known, self)).map(|(lab, _)| *lab)
    }
}
