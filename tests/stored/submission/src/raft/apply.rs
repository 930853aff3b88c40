//! One task delivers committed commands and snapshots to the service, in order.

use std::rc::Rc;

use raftlab::api::ApplyMsg;

use super::Server;
use super::state::{Installed, State};

/// Delivers one message after another, forever. The state is not borrowed while the service handles
/// a message.
pub(super) async fn run(server: Rc<Server>) {
    loop {
        let message = next(&mut server.state.borrow_mut());
        match message {
            Some(message) => server.apply.send(message).await,
            None => server.to_apply.notified().await,
        }
    }
}

fn next(state: &mut State) -> Option<ApplyMsg> {
    // IS.8: the snapshot replaces the commands that it covers.
    if let Some(Installed { index, term, snapshot }) = state.installed.take() {
        state.last_applied = index;
        return Some(ApplyMsg::Snapshot { index, term, snapshot });
    }
    if state.last_applied == state.commit_index {
        return None;
    }
    // ALL.1
    state.last_applied += 1;
    let index = state.last_applied;
    let entry = state.log.entry(index).expect("committed entries are in the log");
    Some(ApplyMsg::Command { index, command: entry.command.clone() })
}
