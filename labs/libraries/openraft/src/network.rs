//! openraft's RPCs, and what they mean.

use std::error::Error;

use futures_util::FutureExt;
use openraft::errors::{NetworkError, RPCError, ReplicationClosed, StreamingError};
use openraft::network::{RPCOption, RaftNetworkFactory, v2::RaftNetworkV2};
use openraft::raft::{self, AppendEntriesResponse as Appended};
use openraft::type_config::alias::{SnapshotMetaOf, VoteOf};
use postcard::to_stdvec;
use raftlab::library::{Bytes, Id, Meaning, Message};
use serde::{Deserialize, Serialize, de::DeserializeOwned};

use crate::storage::{Snapshot, Storage, position};
use crate::{Raft, Types};

type Reply<T> = Result<T, RPCError<Types>>;

#[derive(Serialize, Deserialize)]
enum Request {
    Append(raft::AppendEntriesRequest<Types>),
    Vote(raft::VoteRequest<Types>),
    PreVote(raft::VoteRequest<Types>),
    Snapshot(VoteOf<Types>, SnapshotMetaOf<Types>, Bytes),
    Transfer(raft::TransferLeaderRequest<Types>),
}

pub struct Client(Storage, Id);

impl RaftNetworkFactory<Types> for Storage {
    type Network = Client;
    async fn new_client(&mut self, to: Id, _: &()) -> Client {
        Client(self.clone(), to)
    }
}

impl Client {
    async fn call<T: DeserializeOwned>(&self, meaning: Meaning, request: Request, option: RPCOption) -> Reply<T> {
        let call = self.0.env.call(self.1, meaning, &to_stdvec(&request).expect("it is plain data"));
        let reply = self.0.env.ctx().timeout(option.hard_ttl(), call).await.flatten();
        Ok(postcard::from_bytes(&reply.unwrap_or_default()).map_err(|missing| NetworkError::new(&missing))?)
    }
}

impl RaftNetworkV2<Types> for Client {
    type SnapshotData = Bytes;

    async fn append_entries(&mut self, rpc: raft::AppendEntriesRequest<Types>, o: RPCOption) -> Reply<Appended<Types>> {
        let ((index, log_term), commit) = (position(rpc.prev_log_id), position(rpc.leader_commit).0);
        // The storage can learn of a commit after the followers.
        self.0.show(commit);
        let (term, entries) = (rpc.vote.leader_id.term, rpc.entries.len());
        self.call(Meaning::Append { term, index, log_term, entries, commit }, Request::Append(rpc), o).await
    }
    async fn vote(&mut self, rpc: raft::VoteRequest<Types>, o: RPCOption) -> Reply<raft::VoteResponse<Types>> {
        let (index, log_term) = position(rpc.last_log_id);
        self.call(Meaning::Vote { term: rpc.vote.leader_id.term, index, log_term }, Request::Vote(rpc), o).await
    }
    async fn pre_vote(&mut self, rpc: raft::VoteRequest<Types>, o: RPCOption) -> Reply<raft::VoteResponse<Types>> {
        self.call(Meaning::PreVote { term: rpc.vote.leader_id.term }, Request::PreVote(rpc), o).await
    }
    async fn full_snapshot(
        &mut self,
        vote: VoteOf<Types>,
        snapshot: Snapshot,
        cancel: impl Future<Output = ReplicationClosed>,
        o: RPCOption,
    ) -> Result<raft::SnapshotResponse<Types>, StreamingError<Types>> {
        // Without this check, a deposed leader would send newer snapshots in its old term.
        if let Some(closed) = cancel.now_or_never() {
            return Err(closed.into());
        }
        let (index, log_term) = position(snapshot.meta.last_log_id);
        let meaning = Meaning::Snapshot { term: vote.leader_id.term, index, log_term };
        Ok(self.call(meaning, Request::Snapshot(vote, snapshot.meta, snapshot.snapshot), o).await?)
    }
    async fn transfer_leader(
        &mut self,
        rpc: raft::TransferLeaderRequest<Types>,
        o: RPCOption,
    ) -> Reply<raft::TransferLeaderResponse<Types>> {
        self.call(Meaning::Other, Request::Transfer(rpc), o).await
    }
}

pub async fn serve(raft: Raft, storage: Storage, message: Message) -> Result<(), Box<dyn Error>> {
    let (meaning, reply) = match postcard::from_bytes(&message.data)? {
        Request::Append(rpc) => {
            let (term, index) = (rpc.vote.leader_id.term, position(rpc.prev_log_id).0 + rpc.entries.len() as u64);
            let reply = raft.append_entries(rpc).await?;
            let meaning = match &reply {
                Appended::Success => Meaning::Accepted { term, index },
                Appended::PartialSuccess(last) => Meaning::Accepted { term, index: position(*last).0 },
                Appended::Conflict => Meaning::Rejected { term },
                Appended::HigherVote(vote) => Meaning::Rejected { term: vote.leader_id.term },
            };
            (meaning, to_stdvec(&reply))
        }
        Request::Vote(rpc) => {
            let reply = raft.vote(rpc).await?;
            if reply.vote_granted {
                storage.confirm_vote(reply.vote);
            }
            (Meaning::VoteReply { term: reply.vote.leader_id.term, granted: reply.vote_granted }, to_stdvec(&reply))
        }
        Request::Snapshot(vote, meta, snapshot) => {
            let index = position(meta.last_log_id).0;
            let reply = raft.install_full_snapshot(vote, Snapshot { meta, snapshot }).await?;
            (Meaning::Accepted { term: reply.vote.leader_id.term, index }, to_stdvec(&reply))
        }
        Request::PreVote(rpc) => (Meaning::Other, to_stdvec(&raft.pre_vote(rpc).await?)),
        Request::Transfer(rpc) => (Meaning::Other, to_stdvec(&raft.handle_transfer_leader(rpc).await?)),
    };
    storage.env.reply(&message, meaning, &reply?);
    Ok(())
}
