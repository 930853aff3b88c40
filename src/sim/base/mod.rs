//! The basic types that all other modules use.
//!
//! These are virtual time, servers and their incarnations, terms, indices, commands, configurations, seeds and random
//! streams. The module does not depend on how they are used.

mod alive;
mod command;
mod configuration;
mod direction;
mod instant;
mod membership;
#[cfg(not(target_family = "wasm"))]
mod order;
mod per_server;
#[cfg(not(target_family = "wasm"))]
mod profile;
mod random;
#[cfg(not(target_family = "wasm"))]
mod seed;
mod server;
mod shell;
mod shorten;
mod source_location;
#[cfg(not(target_family = "wasm"))]
mod streams;

pub(crate) use alive::AliveFlag;
pub use command::Command;
pub(crate) use configuration::ControllerRequest;
pub use configuration::{Configuration, Gid, Groups, SHARDS, ShardState, ShownShards, shard_of};
pub(crate) use direction::in_order;
#[cfg(all(not(target_family = "wasm"), feature = "grade"))]
pub(crate) use direction::rearranges;
pub use instant::Instant;
pub(crate) use instant::VirtualClock;
pub(crate) use membership::Membership;
#[cfg(not(target_family = "wasm"))]
pub(crate) use membership::{Quorum, ServerSet};
#[cfg(not(target_family = "wasm"))]
pub(crate) use order::OrderBy;
pub(crate) use per_server::PerServer;
#[cfg(not(target_family = "wasm"))]
pub(crate) use profile::ImplementationProfile;
#[cfg_attr(target_family = "wasm", allow(unreachable_pub, reason = "only `cluster` exports it"))]
pub use random::Random;
#[cfg(feature = "go")]
pub(crate) use seed::RunSeed;
#[cfg(not(target_family = "wasm"))]
pub(crate) use seed::Seed;
pub(crate) use server::{CallerId, ClientId, ParseServerError};
pub use server::{Incarnation, Index, ServerId, Term};
#[cfg(not(target_family = "wasm"))]
pub(crate) use shell::Shell;
pub(crate) use shorten::shortened;
pub(crate) use source_location::SourceLocation;
#[cfg(not(target_family = "wasm"))]
pub(crate) use streams::Streams;
