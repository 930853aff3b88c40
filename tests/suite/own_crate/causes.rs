//! Reports on a Rust crate name the real cause when its code leaves the simulation, or sends no message.

use super::built::{RAFT, edit, ticker, undo};
use crate::common::three_uses::Edit;

const TICK: &str = "self.ctx.sleep(Duration::from_millis(TICK_MS)).await;";

#[test]
#[ignore = "builds a crate"]
fn wall_clock_silence_and_lost_logs_are_named() {
    const WAITS_FOR_WALL_CLOCK: Edit = [
        RAFT,
        TICK,
        "let began = std::time::Instant::now();\nwhile began.elapsed().as_secs() < 600 { self.ctx.sleep(Duration::from_millis(50)).await; }",
    ];
    const PANICS_AT_ONCE: Edit = [RAFT, TICK, "assert!(TICK_MS == 0);"];
    const USES_TRACING: Edit =
        ["src/main.rs", "mod raft;", "mod raft;\n#[cfg(any())]\nfn unused() { tracing::info!(\"up\"); }"];
    let own = ticker("causes");

    edit(&own, WAITS_FOR_WALL_CLOCK);
    own.raftlab("check initial-election -n 1").says(1, &["src/raft.rs:", "reads the wall clock", "ctx.now()"]);
    undo(&own, WAITS_FOR_WALL_CLOCK);

    edit(&own, PANICS_AT_ONCE);
    edit(&own, USES_TRACING);
    let ended = own.raftlab("test initial-election -n 1 --verdict-only --verbose");
    ended.says(1, &["without messages between servers", "cargo add tracing --features log"]);
    assert!(!ended.stderr.contains("Rpc::describe") && !ended.stderr.contains("Raft::inspect"), "{}", ended.stderr);
}
