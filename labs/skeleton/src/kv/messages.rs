//! The requests of clerks, and the replies of servers.

use raftlab::api::{Bytes, Command, Rpc};
use serde::{Deserialize, Serialize};

/// The identity of a clerk, which it draws at random.
pub(super) type ClientId = u64;

/// A request of a clerk. It is also the command that Raft replicates.
///
/// A retry is the same request, with the same `client_id` and `sequence`.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct ClientRequest {
    pub(super) client_id: ClientId,
    /// The clerk numbers its operations from 1.
    pub(super) sequence: u64,
    pub(super) operation: Operation,
}

#[derive(Debug, Serialize, Deserialize)]
pub(super) enum Operation {
    Get { key: String },
    Put { key: String, value: String },
    Append { key: String, value: String },
}

#[derive(Debug, Serialize, Deserialize)]
pub(super) enum ClientReply {
    /// The operation was executed. Contains the value if it was a Get.
    Done(String),
    /// This server does not lead, or was deposed. It does not know whether the operation will be executed.
    WrongLeader,
}

impl Rpc for ClientRequest {
    const NAME: &'static str = "ClientRequest";
    type Reply = ClientReply;
}

impl ClientRequest {
    pub(super) fn to_command(&self) -> Command {
        Command::from(Bytes::from(postcard::to_stdvec(self).expect("plain data can be encoded"))).described_as(self)
    }

    /// Returns the request in a command, or none if no server of this service created the command.
    pub(super) fn from_command(command: &Command) -> Option<ClientRequest> {
        postcard::from_bytes(command.as_bytes()).ok()
    }
}
