//! Layer 6: what tests do. Most of them are an async function each, in the course's order. Others consist of steps in a
//! lab file.
//!
//! Source: `lab-spec` section 3, with the parameters of the 2023 edition. Numbers that the course might have chosen
//! differently are in `labs/*.toml`, and scenarios read them by name. Everything that defines a scenario is in its
//! code.
//!
//! | File | Part |
//! |---|---|
//! | `election` | 2A: leader election |
//! | `log` | 2B: the log |
//! | `persistence` | 2C: crashes and restarts |
//! | `hard_networks` | 2C: unreliable networks and churn |
//! | `snapshots` | 2D: log compaction |
//! | `kv_checks` | 3A and 3B: checks of values |
//! | `kv_generic` | 3A and 3B: many clients and all faults (GenericTest) |
//! | `kv_simple` | 3A and 3B: speed, and many clients that use one key |
//! | `kv_partition` | 3A: one partition in detail |
//! | `kv_snapshots` | 3B: use and size of snapshots |
//! | `figure8_steps` | 2X: the paper's Figure 8 as a script |
//! | `restarts` | 2X: crashes right after a reply, within one term |
//! | `crash_points` | 2X: crashes between two saves, or between a save and a message |
//! | `deposed` | 2X: leaders that do not know yet that they are deposed |
//! | `divergent_tails` | 2X: long tails of uncommitted entries |
//! | `late_messages` | 2X: old requests and replies |
//! | `late_snapshots` | 2X: many, slow and late snapshots |
//! | `timers` | 2X: ties, quiet periods, unequal logs |
//! | `steering` | Common helpers of these scenarios |
//! | `swarm` | 2X: a random mix of faults that the course lacks |
//! | `kv_late_copies` | 3X: clients' requests that arrive again |
//! | `kv_deposed` | 3X: leaders that are deposed, or that do not know yet what is committed |
//! | `kv_calls` | 3X: how often clerks call servers |
//! | `kv_swarm` | 3X: clients during a random mix of faults |
//! | `kv_owner` | The clients of 3X |
//! | `controller_checks` | 4A: checks of configurations |
//! | `controller_basic` | 4A: groups that join and leave one by one, moves, and old configurations |
//! | `controller_multi` | 4A: several groups that join or leave together |
//! | `controller_minimal` | 4A: how many shards move |
//! | `controller_directed` | 4X: requests that arrive again, and deposed leaders |
//! | `controller_swarm` | 4X: clients of the controller during a random mix of faults |
//! | `shard_keys` | 4B: keys and their values |
//! | `shard_moves` | 4B: shards move while one client reads and writes |
//! | `shard_clients` | 4B: many clients write while shards move |
//! | `shard_challenges` | 4B: the two challenge exercises |
//! | `go_labs` | Lab 2, and the services since 2025 |
//! | `steps` | Scenarios as text |
//! | `script` | A scenario in Rust, or steps |
//! | `table` | All scenarios in Rust, by name |
//! | `variant` | How editions of the course differ |
//! | `tester` | The cluster and the parameters that a scenario receives |

mod calm;
mod controller_basic;
mod controller_checks;
mod controller_directed;
mod controller_minimal;
mod controller_multi;
mod controller_swarm;
mod crash_points;
mod deposed;
mod divergent_tails;
mod election;
mod figure8_steps;
mod go_labs;
mod hard_networks;
mod kv_calls;
mod kv_checks;
mod kv_deposed;
mod kv_generic;
mod kv_late_copies;
mod kv_owner;
mod kv_partition;
mod kv_simple;
mod kv_snapshots;
mod kv_swarm;
mod late_messages;
mod late_snapshots;
mod log;
mod persistence;
mod restarts;
mod script;
mod shard_challenges;
mod shard_clients;
mod shard_faults;
mod shard_keys;
mod shard_moves;
mod snapshots;
mod steering;
mod steps;
mod swarm;
mod table;
mod tester;
mod timers;
mod variant;

pub use calm::calm;
pub use script::Script;
pub use steps::{Check, Frame, Position, Steps, SyntaxError, guide};
pub use table::{Scenario, add, all, find};
pub use tester::{Parameters, Play, Tester};
pub(crate) use {
    table::{BUILT_IN, REJECTION},
    variant::Variant,
};

pub use crate::compat::SCENARIOS;
