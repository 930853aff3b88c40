//! What a service does for each request and each entry.

use std::sync::Arc;

use super::fields;
use super::state::{Journal, Task};
use crate::cluster::{Wait, Waiter};
use crate::probes::record::follower::{Phase, Running};
use crate::probes::shown::{Shown, UNKNOWN};
use crate::probes::table::{Use, site};
use crate::trace::internal::{Access, ClientMessage, Effect, Event, Stack, Usage, Work};
use crate::trace::{EntryOrigin, Writer};

impl Journal {
    /// Returns where the clerks have sent, and where they and their handlers wait.
    pub(crate) fn waits(&self) -> Vec<Wait> {
        let wait_of = |task: &Task, waiter| task.parked.clone().map(|(stack, _, since)| Wait { waiter, stack, since });
        let mut waits = Vec::from_iter(self.senders.iter().map(|(wait, _)| wait.clone()));
        for (wait, task) in &self.senders {
            if let Waiter::Sender(client) = wait.waiter {
                waits.extend(self.tasks.get(task).and_then(|task| wait_of(task, Waiter::Clerk(client))));
            }
        }
        for task in self.tasks.values() {
            if let Some(Work::Request(number)) = task.work {
                waits.extend(wait_of(task, Waiter::Handler(number)));
            }
        }
        waits
    }

    pub(super) fn use_collection(&mut self, running: &Running, stack: &Stack, usage: Usage, address: u32) {
        let access = Access { address, size: 1, ..self.access(running, stack, usage, None) };
        if let Some(server) = running.server {
            self.server(server).path.add(access);
        }
    }

    pub(super) fn write_of_service(
        &mut self,
        running: &Running,
        number: u32,
        phase: Phase,
        value: Option<&dyn Shown>,
    ) -> Option<()> {
        let own = site(number);
        let (_, Use::WritesCollection(address)) = *own.uses.last()? else { return None };
        let stack = self.stack_with_line(&running.sites, own.line);
        self.use_collection(running, &stack, Usage::Writes, address);
        let Work::Entry(_) = self.access(running, &stack, Usage::Writes, None).work? else { return None };
        let server = self.server(running.server?);
        let Some(text) = value.filter(|_| server.read_bytes < fields::BUDGET).map(|value| value.text(fields::LARGEST))
        else {
            server.has_unknown_change = true;
            return None;
        };
        // A collection without `Debug` never shows a key, so nothing relies on its changes.
        if text == UNKNOWN {
            return None;
        }
        server.read_bytes += text.len();
        match phase {
            Phase::First => _ = self.old_texts.insert(number, text),
            Phase::Index => {}
            Phase::Last => {
                let old = self.old_texts.remove(&number)?;
                let changes = fields::changes(&own.labels[0], address, [&old, &text], Writer::Applier);
                self.server(running.server?).has_unknown_change |= changes.is_none();
                for change in changes? {
                    self.act(running, Effect::Sets(Arc::new(change)), stack.clone());
                }
            }
        }
        Some(())
    }

    /// Says that all changes for the last message from Raft are known, if they are.
    pub(super) fn settle(&mut self, running: &Running) {
        let is_known = running.server.is_some_and(|server| !self.server(server).has_unknown_change);
        if self.task(running).taker.take().is_some() && is_known {
            self.act(running, Effect::Settles, Stack::default());
        }
    }

    /// `here` is the stack of the running task.
    pub(super) fn event_of_service(&mut self, running: &Running, event: &Event<'_>, here: &Stack) {
        match *event {
            Event::Applied { index, .. } | Event::SnapshotApplied { index, .. } if !here.is_empty() => {
                let task = self.task(running);
                task.work = Some(Work::Entry(index));
                task.taker = Some(here.clone());
            }
            Event::CommandAccepted { server, index, .. } => {
                if let Some(Work::Request(number)) = self.task(running).work
                    && let Some(call) = self.requests.get(&number)
                {
                    let origin = EntryOrigin { client: call.from, name: call.name, number, index };
                    self.sink.borrow_mut().event(running.now, &Event::RequestSubmitted { server, origin });
                }
            }
            Event::Client { call, message: ClientMessage::Answered { .. } } => _ = self.requests.remove(&call.number),
            Event::Client { call, message: ClientMessage::Sent { .. } } => {
                let wait = |waiter| (Wait { waiter, stack: here.clone(), since: running.now }, running.task);
                let of_name = Waiter::SenderOf(call.from, call.name);
                if self
                    .senders
                    .iter()
                    .rfind(|(known, _)| known.waiter == of_name)
                    .is_none_or(|(known, _)| known.stack != *here)
                {
                    self.senders.push(wait(of_name));
                }
                self.senders.retain(|(known, _)| known.waiter != Waiter::Sender(call.from));
                self.senders.push(wait(Waiter::Sender(call.from)));
            }
            _ => {}
        }
    }
}
