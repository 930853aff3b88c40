//! Finds out where a solution keeps its state, before the first run.
//!
//! For this, one server of a cluster runs alone, twice. The first time, it stops at once, and shows the state of a
//! new server. The second time, it campaigns again and again, because no other server answers. Then its term is the
//! number of its campaigns, and its vote is its own number. This identifies both numbers in what it saves.

use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::task::{Context, Poll, Waker};
use std::time::Duration;

use wasmtime::{Memory, Store};

use super::fields::{Fields, Pattern, ROLE, VOTED_FOR};
use super::saved::Form;
use super::state::{Layout, State, Whereabouts};
use crate::base::{Instant, ServerId};
use crate::golang::run::engine::{Machine, Program};
use crate::golang::run::frame::Frame;
use crate::golang::run::guest::{Guest, Lesson, Mailbox};
use crate::golang::run::shards::alone;
use crate::golang::run::shared::Shared;
use crate::trace::Role;

/// The size of the cluster.
const SERVERS: usize = 5;
/// The server that runs. It usually campaigns more often than this in [`CAMPAIGN`], so its term differs from its vote.
const ME: usize = 4;

/// Virtual time for several elections.
const CAMPAIGN: Duration = Duration::from_secs(10);

/// Number of slices after which raftlab gives up on a server that still does not wait.
const SLICES: usize = 100;

/// How to read the state of a solution's servers.
#[derive(Debug, Default)]
pub(in crate::golang) struct Glass {
    /// Where the state is in memory; none if not even the term and the role were found.
    pub(in crate::golang) layout: Option<Arc<Layout>>,
    /// The format of the saved state; none if nothing was saved, or if its meaning is not clear.
    pub(in crate::golang) saved: Option<Form>,
    /// Variables and message fields that were not found, each after the name of its struct.
    pub(in crate::golang) missing: Vec<String>,
    /// The paper's names of variables, each with the solution's name.
    pub(in crate::golang) names: Vec<(String, String)>,
    /// Fields in `raftlab.toml` that the solution does not have.
    pub(in crate::golang) unknown: Vec<String>,
    /// Whether some variable is read incorrectly. In this case, no rule uses the state.
    pub(in crate::golang) is_misread: AtomicBool,
}

/// Runs a server of the program alone, and learns from it where the state is.
pub(in crate::golang) fn learn(program: &Program) -> Glass {
    let Some(new) = Alone::run(program, Duration::ZERO) else { return Glass::default() };
    let fields = Fields::parse(&new.lesson().fields);
    let (mut layout, missing) = Layout::find(&fields, new.memory(), new.root());
    let mut missing: Vec<String> = missing.into_iter().map(|name| format!("Raft.{name}")).collect();
    let names = fields.names();
    missing.extend(fields.missing_in_messages);
    let mut glass = Glass { missing, names, unknown: fields.unknown, ..Glass::default() };
    if let (Some(layout), Some(old)) = (&mut layout, Alone::run(program, CAMPAIGN)) {
        let mut state = State::default();
        layout.read(old.memory(), &old.whereabouts(), true, &mut state);
        let (term, vote) = (state.inspection.current_term, state.inspection.voted_for);
        let mut missing = |pattern: &Pattern| glass.missing.push(format!("Raft.{}", pattern.name));
        if term > 0 && layout.is_complete(false) {
            let is_follower = state.inspection.role == Role::Follower;
            if vote.is_some_and(|vote| vote != ServerId::new(ME)) {
                missing(&VOTED_FOR);
                layout.forget_the_rest();
            } else if vote.is_some() && is_follower {
                // Its role variable does not distinguish candidates from followers.
                missing(&ROLE);
                layout.forget_the_rest();
            }
        }
        let (has_dummy, has_log) = (layout.has_dummy(), !layout.saves_old_entries());
        let form = |saved: Vec<u8>| {
            let mut form = Form::find(&saved, term.cast_signed(), ME as i64)?;
            (form.has_dummy, form.has_log) = (has_dummy, has_log);
            Some(form)
        };
        glass.saved = old.lesson().saved.and_then(form);
    }
    Glass { layout: layout.map(Arc::new), ..glass }
}

/// A server that has run alone, and has stopped.
struct Alone {
    store: Store<Guest>,
    memory: Memory,
}

impl Alone {
    /// Runs a new server for this much virtual time. Returns none if the server ends before.
    fn run(program: &Program, time: Duration) -> Option<Alone> {
        let whereabouts = Whereabouts { root: 0, me: ServerId::new(ME), servers: SERVERS };
        let part = program.part;
        let mut mailbox = Mailbox::new(Shared::default(), [1, 2], 0, None, whereabouts);
        mailbox.lesson = Some(Lesson::default());
        mailbox.frames.push_back(Frame::boot(whereabouts.me, SERVERS, None, &alone(part), Default::default()));
        let guest = Guest::new(mailbox);
        let mut machine = program.machine(guest.clone());
        live(&mut machine, &guest, Instant::START + time)?;
        let store = machine.store;
        let memory = store.data().memory?;
        Some(Alone { store, memory })
    }

    fn memory(&self) -> &[u8] {
        self.memory.data(&self.store)
    }

    fn whereabouts(&self) -> Whereabouts {
        self.store.data().open().whereabouts
    }

    fn root(&self) -> u32 {
        self.whereabouts().root
    }

    fn lesson(&self) -> Lesson {
        self.store.data().open().lesson.clone().unwrap_or_default()
    }
}

/// Runs the server from one timer to the next, up to `until`. Returns none if the server ends before.
fn live(machine: &mut Machine, guest: &Guest, until: Instant) -> Option<()> {
    let mut life = pin!(machine.run());
    let mut now = Instant::START;
    while now <= until {
        guest.open().begin(now);
        let waits = (0..SLICES).any(|_| match life.as_mut().poll(&mut Context::from_waker(Waker::noop())) {
            Poll::Ready(_) => true,
            Poll::Pending => guest.open().wait.is_some(),
        });
        let wait = guest.open().wait.filter(|_| waits)?;
        let Some(next) = wait.until else { break };
        now = next;
    }
    Some(())
}
