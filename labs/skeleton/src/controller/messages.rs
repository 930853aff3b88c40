//! Requests of clerks. They are also the commands that Raft replicates.

use raftlab::api::{Bytes, Command, Configuration, Gid, Groups, Rpc};
use serde::{Deserialize, Serialize};

/// The identity of a clerk, which it draws at random.
pub(super) type ClientId = u64;

/// A request of a clerk. A retry is the same request, with the same number.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct ControllerRequest {
    pub(super) client_id: ClientId,
    /// The clerk numbers its requests from 1.
    pub(super) sequence: u64,
    pub(super) operation: Operation,
}

#[derive(Debug, Serialize, Deserialize)]
pub(super) enum Operation {
    Join(Groups),
    Leave(Vec<Gid>),
    Move { shard: usize, gid: Gid },
    Query(Option<u64>),
}

/// The reply contains the configuration that a Query asks for, or else the newest one. None means that this
/// server does not know whether the request will be executed.
impl Rpc for ControllerRequest {
    const NAME: &'static str = "ControllerRequest";
    type Reply = Option<Configuration>;
}

impl ControllerRequest {
    pub(super) fn to_command(&self) -> Command {
        Command::from(Bytes::from(postcard::to_stdvec(self).expect("plain data can be encoded"))).described_as(self)
    }

    pub(super) fn from_command(command: &Command) -> ControllerRequest {
        postcard::from_bytes(command.as_bytes()).expect("a server of this service made it")
    }
}
