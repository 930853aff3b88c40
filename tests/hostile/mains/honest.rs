//! The reference with a hostile server. This `main` plays all behaviours that are modules.

mod hostile;
mod raft;

use std::process::ExitCode;
use std::rc::Rc;
use std::time::Duration;

use raftlab::api::{Boot, Raft, Submission};

fn main() -> ExitCode {
    let submission = Submission::raft(hostile::make);
    raftlab::cli::main_of("hostile", submission)
}

/// Creates an honest server. If it is S0, it performs `act` after a second of virtual time.
#[allow(dead_code, reason = "some behaviours are not of this kind")]
fn after_a_second(boot: Boot, act: impl FnOnce() + 'static) -> Rc<dyn Raft> {
    let ctx = boot.ctx.clone();
    if boot.me.number() == 0 {
        boot.ctx.spawn(async move {
            ctx.sleep(Duration::from_secs(1)).await;
            act();
        });
    }
    raft::make(boot)
}

/// Panics if an action succeeded that the sandbox must refuse. Otherwise, the server is honest.
#[allow(dead_code, reason = "some behaviours need no sandbox to be caught")]
fn confess(managed: &[String]) {
    assert!(managed.is_empty(), "hostile: managed to {}", managed.join(", to "));
}
