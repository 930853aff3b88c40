//! Requests of clerks and of other groups.

use raftlab::api::Rpc;
use serde::{Deserialize, Serialize};

use super::part::Part;

/// The identity of a clerk, which it draws at random.
pub(super) type ClientId = u64;

/// A request of a clerk. A retry is the same request, with the same number.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct ShardRequest {
    pub(super) client_id: ClientId,
    /// The clerk numbers its requests from 1.
    pub(super) sequence: u64,
    pub(super) operation: Operation,
}

#[derive(Debug, Serialize, Deserialize)]
pub(super) enum Operation {
    Get { key: String },
    Put { key: String, value: String },
    Append { key: String, value: String },
}

impl Operation {
    pub(super) fn key(&self) -> &str {
        match self {
            Operation::Get { key } | Operation::Put { key, .. } | Operation::Append { key, .. } => key,
        }
    }
}

#[derive(Debug, Serialize, Deserialize)]
pub(super) enum ShardReply {
    /// The request was executed. A Get has read this value.
    Done(String),
    /// The group does not serve this shard, so the request was not executed.
    WrongGroup,
}

/// None means that this server does not know whether the request will be executed.
impl Rpc for ShardRequest {
    const NAME: &'static str = "ShardRequest";
    type Reply = Option<ShardReply>;
}

/// A shard that changes its group.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
pub(super) struct Transfer {
    /// The number of the configuration in which the shard has its new group.
    pub(super) configuration: u64,
    pub(super) shard: usize,
}

/// Asks a server of the old group for the data. None if it has not adopted the configuration yet.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct Fetch(pub(super) Transfer);

impl Rpc for Fetch {
    const NAME: &'static str = "Fetch";
    type Reply = Option<Part>;
}

/// The new group has the data. The reply says whether the old group has discarded them.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct Discard(pub(super) Transfer);

impl Rpc for Discard {
    const NAME: &'static str = "Discard";
    type Reply = bool;
}
