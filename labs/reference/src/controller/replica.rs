//! A state machine above Raft: all servers execute the same commands in the same order.

use std::cell::{Cell, RefCell};
use std::rc::Rc;
use std::time::Duration;

use raftlab::api::{ApplyMsg, ApplyReceiver, Bytes, Command, Ctx, Index, KvBoot, Persister, Raft, Term};
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::waiting::Waiting;

/// How often a server checks whether it was deposed while handlers wait.
const CHECK_INTERVAL: Duration = Duration::from_millis(100);

/// A snapshot is taken when the saved log has this share of its maximum size. Raft receives a few more
/// commands before it can remove the old ones.
const FULL: (usize, usize) = (3, 4);

/// A state machine. Snapshots contain all of it.
pub(crate) trait Machine: Default + Serialize + DeserializeOwned + 'static {
    type Command: std::fmt::Debug + Serialize + DeserializeOwned;
    type Answer: 'static;

    /// Executes a command. The result must only depend on the commands so far.
    fn execute(&mut self, command: Self::Command) -> Self::Answer;
}

/// One server with its copy of the state machine.
pub(crate) struct Replica<M: Machine> {
    raft: Rc<dyn Raft>,
    persister: Persister,
    max_raft_state: Option<usize>,
    machine: RefCell<M>,
    /// The machine has executed the log through this index. 0 until Raft applies something.
    index: Cell<Index>,
    waiting: RefCell<Waiting<M::Answer>>,
    ctx: Ctx,
}

/// Executes what Raft applies, in this order.
async fn run_applier<M: Machine>(replica: Rc<Replica<M>>, mut applied: ApplyReceiver) {
    loop {
        match applied.recv().await {
            ApplyMsg::Command { index, command } => replica.apply(index, &command),
            ApplyMsg::Snapshot { index, snapshot, .. } => replica.install(index, &snapshot),
        }
    }
}

/// Ends the waiting of handlers after the leader was deposed. Their commands may never be committed.
async fn run_check<M: Machine>(replica: Rc<Replica<M>>) {
    loop {
        replica.ctx.sleep(CHECK_INTERVAL).await;
        let term = replica.raft.state().term;
        replica.waiting.borrow_mut().see_term(term);
    }
}

impl<M: Machine> Replica<M> {
    /// Restores the state machine, and starts its Raft.
    pub(crate) fn start(boot: KvBoot) -> Rc<Replica<M>> {
        let KvBoot { persister, raft, max_raft_state, ctx, .. } = boot;
        // Raft continues after the snapshot, so the snapshot comes first.
        let machine = RefCell::new(restore(&persister.snapshot()));
        let (raft, applied) = raft.start();
        let (index, waiting) = Default::default();
        let replica = Rc::new(Replica { raft, persister, max_raft_state, machine, index, waiting, ctx });
        replica.ctx.spawn(run_applier(replica.clone(), applied));
        replica.ctx.spawn(run_check(replica.clone()));
        replica
    }

    /// Submits a command, and returns its result when it was executed. Returns none if this server does not
    /// lead, or was deposed. Then it is unknown whether the command will be executed.
    pub(crate) async fn submit(&self, command: &M::Command) -> Option<M::Answer> {
        let command = Command::from(encode(command)).described_as(command);
        let started = self.raft.start(command.clone())?;
        let mut answer = self.waiting.borrow_mut().wait(started, command);
        answer.recv().await
    }

    /// Looks at this server's copy of the state machine. Other servers may have executed more commands.
    pub(crate) fn look<T>(&self, look: impl FnOnce(&M) -> T) -> T {
        look(&self.machine.borrow())
    }

    /// Returns the index through which this server has executed the log. 0 if it has only restored a snapshot.
    pub(crate) fn index(&self) -> Index {
        self.index.get()
    }

    /// Returns the term in which this server believes that it is the leader.
    pub(crate) fn leads_in(&self) -> Option<Term> {
        let state = self.raft.state();
        state.is_leader.then_some(state.term)
    }

    fn apply(&self, index: Index, command: &Command) {
        let decoded = postcard::from_bytes(command.as_bytes()).expect("a server of this service submitted it");
        let answer = self.machine.borrow_mut().execute(decoded);
        self.index.set(index);
        self.waiting.borrow_mut().answer(index, command, answer);
        self.snapshot_if_full(index);
    }

    fn snapshot_if_full(&self, index: Index) {
        let Some(limit) = self.max_raft_state else { return };
        if self.persister.state_len() * FULL.1 >= limit * FULL.0 {
            self.raft.snapshot(index, encode(&*self.machine.borrow()));
        }
    }

    /// Replaces the whole state by that of the leader.
    fn install(&self, index: Index, snapshot: &[u8]) {
        *self.machine.borrow_mut() = restore(snapshot);
        self.index.set(index);
        self.waiting.borrow_mut().skip(index);
    }
}

fn encode(data: &impl Serialize) -> Bytes {
    postcard::to_stdvec(data).expect("plain data can be encoded").into()
}

/// Returns the state in a snapshot, or a new one if there is no snapshot.
fn restore<M: Machine>(snapshot: &[u8]) -> M {
    if snapshot.is_empty() {
        return M::default();
    }
    postcard::from_bytes(snapshot).expect("a server of this service made it")
}
