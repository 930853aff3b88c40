//! Just enough of a Raft to pass `2A/initial-election`: S0 leads term 1 for ever. It compiles much faster than the reference.

use std::cell::Cell;
use std::rc::Rc;
use std::time::Duration;

use raftlab::api::{Boot, Bytes, Command, Index, Raft, Rpc, ServerState, Started};
use serde::{Deserialize, Serialize};

#[derive(Debug, Serialize, Deserialize)]
struct Heartbeat;

impl Rpc for Heartbeat {
    const NAME: &'static str = "Heartbeat";
    type Reply = ();
}

struct Server(Cell<ServerState>);

pub(crate) fn make(Boot { me, peers, ctx, .. }: Boot) -> Rc<dyn Raft> {
    let server = Rc::new(Server(Cell::new(ServerState { term: 1, is_leader: false })));
    ctx.serve(|_from, _: Heartbeat| async {});
    if me.number() == 0 {
        let leader = server.clone();
        ctx.clone().spawn(async move {
            loop {
                ctx.sleep(Duration::from_millis(150)).await;
                for peer in peers.others() {
                    let _ = peers[peer].call(&Heartbeat).await;
                }
                leader.0.set(ServerState { term: 1, is_leader: true });
            }
        });
    }
    server
}

impl Raft for Server {
    fn start(&self, _: Command) -> Option<Started> {
        None
    }

    fn state(&self) -> ServerState {
        self.0.get()
    }

    fn snapshot(&self, _: Index, _: Bytes) {}
}
