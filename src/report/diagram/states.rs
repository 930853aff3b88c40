//! Collects the states of all servers during a run, as JSON lines.

use std::collections::BTreeSet;

use serde_json::{Map, Value, json};

use crate::sim::base::{Instant, ServerId};
use crate::sim::trace::{ClusterState, Progress, ServerCondition, ServerView, ShownState, Sink, TraceEvent, Variables};

/// A sink that writes a line when the state of a server has changed. A line contains the instant, the server, and the
/// fields that differ from the server's previous line. The first line of each life contains all fields.
///
/// There is at most one line per server and instant. It has the state that `raftlab replay --until` prints for that instant.
#[derive(Default)]
pub(super) struct StateChangeSink {
    scene: ClusterState,
    /// Servers that may have changed at the current instant.
    changed: BTreeSet<ServerId>,
    /// All fields of each server, as of its last line. Indexed by server number.
    written: Vec<Map<String, Value>>,
    lines: String,
}

impl StateChangeSink {
    /// Returns all lines.
    pub(super) fn finish(mut self) -> String {
        self.write();
        self.lines
    }

    /// Writes the changes of the current instant.
    fn write(&mut self) {
        for server in std::mem::take(&mut self.changed) {
            let Some(fields) = self.scene.servers().get(server.number()).map(fields_of) else { continue };
            if self.written.len() <= server.number() {
                self.written.resize(server.number() + 1, Map::new());
            }
            let before = std::mem::replace(&mut self.written[server.number()], fields.clone());
            let is_new_life = before.get("life") != fields.get("life");
            let differs = |(name, value): &(String, Value)| is_new_life || before.get(name) != Some(value);
            let mut line: Map<String, Value> = fields.into_iter().filter(differs).collect();
            if !line.is_empty() {
                line.insert("t".to_owned(), self.scene.last_event().as_micros().into());
                line.insert("s".to_owned(), server.number().into());
                self.lines += &Value::from(line).to_string();
                self.lines.push('\n');
            }
        }
    }
}

impl Sink for StateChangeSink {
    fn event(&mut self, at: Instant, event: &TraceEvent<'_>) {
        if at > self.scene.last_event() {
            self.write();
        }
        self.scene.event(at, event);
        if let TraceEvent::Inspected { server, .. }
        | TraceEvent::Unread { server, .. }
        | TraceEvent::StateChanged { server, .. }
        | TraceEvent::Started { server }
        | TraceEvent::Crashed { server }
        | TraceEvent::Applied { server, .. }
        | TraceEvent::SnapshotApplied { server, .. }
        | TraceEvent::SnapshotRestored { server, .. } = event
        {
            self.changed.insert(server.server);
        }
    }
}

/// Returns all fields of a server's state. `unknown` names those that the server does not show.
fn fields_of(state: &ServerView) -> Map<String, Value> {
    let nothing = ShownState::default();
    let shown = state.shown.as_ref().unwrap_or(&nothing);
    let ShownState { inspection, base_term, .. } = shown;
    let runs = shown.runs();
    // What a leader knew about its followers is lost in a crash.
    let is_running = state.condition != ServerCondition::Down;
    let progress: Vec<(usize, &Progress)> = shown.progress(state.server.server).filter(|_| is_running).collect();
    // A leader does not know the servers of clusters with lower numbers.
    let of_all = |index: fn(&Progress) -> u64| {
        let first = progress.first()?.0;
        let known = progress.iter().map(|(_, progress)| Some(index(progress)));
        Some(std::iter::repeat_n(None, first).chain(known).collect::<Vec<Option<u64>>>())
    };
    let variables = [(Variables::VOTE, "vote"), (Variables::LOG, "log"), (Variables::COMMIT, "commit")];
    let unknown = variables.into_iter().filter(|(variable, _)| state.shown.is_none() || shown.unknown().has(*variable));
    let fields = json!({
        "life": state.server.life,
        "role": state.role(),
        "term": state.term(),
        "vote": inspection.voted_for.map(ServerId::number),
        "commit": inspection.commit_index,
        "applied": state.applied,
        "base": [inspection.base_index, *base_term],
        "log": runs.iter().map(|(first, _, term)| [*first, *term]).collect::<Vec<_>>(),
        "last": inspection.last_index,
        "next": of_all(|progress| progress.next_index),
        "match": of_all(|progress| progress.match_index),
        "unknown": unknown.map(|(_, name)| name).collect::<Vec<_>>(),
    });
    let Value::Object(fields) = fields else { unreachable!("this is an object") };
    fields
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sim::base::{Command, Incarnation, Index, Term};
    use crate::sim::trace::{Inspection, LogChange, Role};

    const S1: ServerId = ServerId::new_const(1);

    /// Returns the lines about these events, which all concern S1.
    fn lines(events: &[(u64, TraceEvent<'_>)]) -> Vec<Value> {
        let mut states = StateChangeSink::default();
        states.event(Instant::START, &TraceEvent::Began { servers: 2 });
        events.iter().for_each(|(at, event)| states.event(Instant::from_micros(*at), event));
        states.finish().lines().map(|line| serde_json::from_str(line).expect("every line is JSON")).collect()
    }

    fn life(life: u32) -> Incarnation {
        Incarnation { server: S1, life }
    }

    fn inspected<'a>(
        inspection: &'a Inspection,
        kept: Index,
        terms: &'a [Term],
        progress: &'a [Progress],
    ) -> TraceEvent<'a> {
        TraceEvent::Inspected { server: life(1), inspection, log: LogChange { base_term: 0, kept, terms }, progress }
    }

    #[test]
    fn each_line_contains_the_changes_of_an_instant() {
        let follower = Inspection { current_term: 2, last_index: 3, ..Inspection::default() };
        let leader = Inspection { role: Role::Leader, voted_for: Some(S1), ..follower };
        let longer = Inspection { last_index: 4, ..leader };
        let progress = [Progress { next_index: 4, match_index: 0 }; 2];
        let lines = lines(&[
            (5, TraceEvent::Started { server: life(1) }),
            (5, inspected(&follower, 0, &[1, 1, 2], &[])),
            (7, inspected(&Inspection { current_term: 3, ..follower }, 3, &[], &[])),
            (7, inspected(&leader, 3, &[], &progress)),
            (8, inspected(&leader, 3, &[], &progress)),
            (9, inspected(&longer, 3, &[2], &progress)),
        ]);
        let first = json!({
            "t": 5, "s": 1, "life": 1, "role": "follower", "term": 2, "vote": null, "commit": 0, "applied": 0,
            "base": [0, 0], "log": [[1, 1], [3, 2]], "last": 3, "next": null, "match": null, "unknown": [],
        });
        let second = json!({ "t": 7, "s": 1, "role": "leader", "vote": 1, "next": [4, 4], "match": [0, 0] });
        assert_eq!(lines, [first, second, json!({ "t": 9, "s": 1, "last": 4 })]);
    }

    #[test]
    fn restarted_server_begins_with_all_fields() {
        let state = Inspection { commit_index: 1, last_index: 1, ..Inspection::default() };
        let log = LogChange { base_term: 0, kept: 0, terms: &[1] };
        let again = TraceEvent::Inspected { server: life(2), inspection: &state, log, progress: &[] };
        let lines = lines(&[
            (1, TraceEvent::Started { server: life(1) }),
            (1, inspected(&state, 0, &[1], &[])),
            (2, TraceEvent::Applied { server: life(1), index: 1, command: &Command::integer(7) }),
            (4, TraceEvent::Started { server: life(2) }),
            (4, again),
        ]);
        assert_eq!(lines[1], json!({ "t": 2, "s": 1, "applied": 1 }));
        assert_eq!((&lines[2]["life"], &lines[2]["applied"], &lines[2]["last"]), (&json!(2), &json!(0), &json!(1)));
    }

    #[test]
    fn server_without_inspection_only_has_what_the_tester_saw() {
        let lines = lines(&[
            (0, TraceEvent::Started { server: life(1) }),
            (1, TraceEvent::StateChanged { server: life(1), term: 2, is_leader: true }),
            (1, TraceEvent::Applied { server: life(1), index: 1, command: &Command::integer(7) }),
        ]);
        assert_eq!((&lines[0]["unknown"], &lines[0]["term"]), (&json!(["vote", "log", "commit"]), &Value::Null));
        assert_eq!(lines[1], json!({ "t": 1, "s": 1, "role": "leader", "term": 2, "applied": 1 }));
    }
}
