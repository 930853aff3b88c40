//! The state of all servers at one instant, derived from the events up to then.

use std::fmt;

use super::{Inspection, LogChange, Progress, Role, Sink, TraceEvent, Variables};
use crate::sim::base::{Incarnation, Index, Instant, ServerId, Term};

/// Maximum number of runs shown of a log. A run consists of consecutive entries with the same term.
const RUNS_SHOWN: usize = 4;

/// The state of a cluster at one instant.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) struct ClusterState {
    /// Later events are ignored. None for the end of the run.
    until: Option<Instant>,
    /// The instant of the last event that was used.
    now: Instant,
    /// Whether there were events after `until`.
    goes_on: bool,
    unreliable: bool,
    reordering: bool,
    servers: Vec<ServerView>,
}

/// The state of one server at one instant.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct ServerView {
    /// The server and its current or latest life.
    pub server: Incarnation,
    /// Whether the server is running.
    pub condition: ServerCondition,
    /// Whether the server is connected to other servers.
    pub is_connected: bool,
    /// The reported term, and whether the server reported that it leads. None before the first report.
    pub reported: Option<(Term, bool)>,
    /// The index that the server applied last, or 0 if it has not applied anything in this life.
    pub applied: Index,
    /// The internal state that the server shows, or none if it shows nothing.
    pub shown: Option<ShownState>,
}

/// Whether a server is running.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) enum ServerCondition {
    /// Not started yet, or crashed.
    #[default]
    Down,
    /// Paused.
    Paused,
    /// Running.
    Up,
}

/// The latest internal state that a server has shown.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) struct ShownState {
    /// The state of Figure 2.
    pub inspection: Inspection,
    /// The terms of the entries after the base index.
    pub terms: Vec<Term>,
    /// The term of the entry at the base index.
    pub base_term: Term,
    /// The leader's state for each server of its cluster. Empty if the server does not lead.
    progress: Vec<Progress>,
    unknown: Variables,
}

impl ClusterState {
    /// Creates a scene for this instant. It includes all events of the instant.
    pub(crate) fn at(instant: Instant) -> ClusterState {
        ClusterState { until: Some(instant), ..ClusterState::default() }
    }

    /// Returns the servers, by number.
    pub(crate) fn servers(&self) -> &[ServerView] {
        &self.servers
    }

    /// Returns the instant of the scene: the requested one, or that of the last event.
    pub(crate) fn instant(&self) -> Instant {
        self.until.unwrap_or(self.now)
    }

    /// Returns the instant of the last event that was used.
    pub(crate) fn last_event(&self) -> Instant {
        self.now
    }

    /// Returns whether there were no events after the requested instant.
    pub(crate) fn has_ended(&self) -> bool {
        !self.goes_on
    }

    fn of(&mut self, server: ServerId) -> Option<&mut ServerView> {
        self.servers.get_mut(server.number())
    }

    fn begin(&mut self, servers: usize) {
        self.servers = (0..servers).map(|number| ServerView::down(ServerId::new(number))).collect();
    }

    fn set_condition(&mut self, server: Incarnation, condition: ServerCondition) {
        if let Some(state) = self.of(server.server) {
            state.condition = condition;
        }
    }

    fn set_connected(&mut self, server: ServerId, is_connected: bool) {
        if let Some(state) = self.of(server) {
            state.is_connected = is_connected;
        }
    }

    fn set_applied(&mut self, server: Incarnation, index: Index) {
        if let Some(state) = self.of(server.server) {
            state.applied = index;
        }
    }

    fn start(&mut self, server: Incarnation) {
        // Since 2025, lab 5 adds groups during a run.
        self.servers.extend((self.servers.len()..=server.server.number()).map(ServerId::new).map(ServerView::down));
        if let Some(state) = self.of(server.server) {
            *state = ServerView { server, condition: ServerCondition::Up, ..ServerView::down(server.server) };
        }
    }
}

impl Sink for ClusterState {
    fn event(&mut self, at: Instant, event: &TraceEvent<'_>) {
        if self.until.is_some_and(|until| at > until) {
            self.goes_on = true;
            return;
        }
        self.now = at;
        match *event {
            TraceEvent::Began { servers } => self.begin(servers),
            TraceEvent::Started { server } => self.start(server),
            TraceEvent::Crashed { server } => self.set_condition(server, ServerCondition::Down),
            TraceEvent::Paused { server } => self.set_condition(server, ServerCondition::Paused),
            TraceEvent::Resumed { server } => self.set_condition(server, ServerCondition::Up),
            TraceEvent::Connected { server } => self.set_connected(server, true),
            TraceEvent::Disconnected { server } => self.set_connected(server, false),
            TraceEvent::NetworkChanged { reliable, reordering } => {
                (self.unreliable, self.reordering) = (!reliable, reordering);
            }
            TraceEvent::StateChanged { server, term, is_leader } => {
                if let Some(state) = self.of(server.server) {
                    state.reported = Some((term, is_leader));
                }
            }
            TraceEvent::Applied { server, index, .. }
            | TraceEvent::SnapshotApplied { server, index, .. }
            | TraceEvent::SnapshotRestored { server, index, .. } => self.set_applied(server, index),
            TraceEvent::Unread { server, variables } => {
                if let Some(state) = self.of(server.server) {
                    state.shown.get_or_insert_default().unknown = variables;
                }
            }
            TraceEvent::Inspected { server, inspection, log, progress } => {
                if let Some(state) = self.of(server.server) {
                    state.shown.get_or_insert_default().update(inspection, log, progress);
                }
            }
            _ => {}
        }
    }
}

impl ServerView {
    fn down(server: ServerId) -> ServerView {
        ServerView {
            server: Incarnation { server, life: 0 },
            condition: ServerCondition::Down,
            is_connected: false,
            reported: None,
            applied: 0,
            shown: None,
        }
    }

    /// Returns the role of the server in one or two words.
    pub(crate) fn role(&self) -> &'static str {
        let role = self.shown.as_ref().map(|shown| shown.inspection.role);
        match (role, self.reported) {
            (Some(Role::Leader), _) | (None, Some((_, true))) => "leader",
            (Some(Role::Candidate), _) => "candidate",
            (Some(Role::Follower), _) => "follower",
            (None, Some((_, false))) => "no leader",
            (None, None) => "unknown",
        }
    }

    pub(crate) fn term(&self) -> Option<Term> {
        let shown = self.shown.as_ref().map(|shown| shown.inspection.current_term);
        shown.or(self.reported.map(|(term, _)| term))
    }
}

impl ShownState {
    fn update(&mut self, inspection: &Inspection, log: LogChange<'_>, progress: &[Progress]) {
        let base = inspection.base_index;
        let compacted = base.saturating_sub(self.inspection.base_index) as usize;
        if base < self.inspection.base_index {
            self.terms.clear();
        }
        self.terms.drain(..compacted.min(self.terms.len()));
        self.terms.truncate(log.kept.saturating_sub(base) as usize);
        self.terms.extend(log.terms);
        self.base_term = log.base_term;
        self.inspection = *inspection;
        self.progress.clear();
        self.progress.extend(progress.iter().filter(|_| !self.unknown.has(Variables::PROGRESS)));
    }

    /// Returns the variables that the server does not show.
    pub(crate) fn unknown(&self) -> Variables {
        self.unknown
    }

    /// Returns the state that the leader `me` has for each server, by the server's number. All clusters of a run have the
    /// same size, so the position of the leader's cluster follows from its own number.
    pub(crate) fn progress(&self, me: ServerId) -> impl Iterator<Item = (usize, &Progress)> {
        let first = me.number().checked_rem(self.progress.len()).map_or(0, |place| me.number() - place);
        (first..).zip(&self.progress)
    }

    /// Writes the next election timeout, or the leader's state for the other servers.
    fn outlook(&self, me: ServerId, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(deadline) = self.inspection.election_deadline.filter(|_| !self.unknown.has(Variables::TIMEOUT)) {
            write!(f, "  election at {deadline}")?;
        }
        let others = self.progress(me).filter(|(number, _)| *number != me.number());
        for (number, Progress { next_index, match_index }) in others {
            write!(f, "  S{number}: next {next_index} match {match_index}")?;
        }
        Ok(())
    }

    /// Returns the log as runs of entries with the same term. Each run has a first index, a last index and a term.
    pub(crate) fn runs(&self) -> Vec<(Index, Index, Term)> {
        let mut runs: Vec<(Index, Index, Term)> = Vec::new();
        for (index, term) in (self.inspection.base_index + 1..).zip(&self.terms) {
            match runs.last_mut() {
                Some((_, last, of)) if of == term => *last = index,
                _ => runs.push((index, index, *term)),
            }
        }
        runs
    }
}

impl fmt::Display for ClusterState {
    /// One line per server, and one for the network unless it is reliable.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for state in &self.servers {
            writeln!(f, "{state}")?;
        }
        match (self.unreliable, self.reordering) {
            (false, false) => Ok(()),
            (true, false) => writeln!(f, "the network is unreliable"),
            (false, true) => writeln!(f, "the network holds replies back"),
            (true, true) => writeln!(f, "the network is unreliable and holds replies back"),
        }
    }
}

impl fmt::Display for ServerView {
    /// `S1.2  follower   T3  voted S0  log 1-4:T1 5-6:T3  commit 5  applied 5`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = self.server.to_string();
        if self.server.life == 0 {
            return write!(f, "{name:<5} not started yet");
        }
        let role = if self.condition == ServerCondition::Down { "down" } else { self.role() };
        write!(f, "{name:<5} {role:<9}")?;
        if let Some(term) = self.term() {
            write!(f, " T{term}")?;
        }
        if self.condition == ServerCondition::Paused {
            f.write_str("  paused")?;
        }
        if self.condition != ServerCondition::Down && !self.is_connected {
            f.write_str("  cut off")?;
        }
        if let Some(shown) = &self.shown {
            write!(f, "{shown}")?;
        }
        write!(f, "  applied {}", self.applied)?;
        match &self.shown {
            // The timers and the leader's state were lost in the crash.
            Some(shown) if self.condition != ServerCondition::Down => shown.outlook(self.server.server, f),
            _ => Ok(()),
        }
    }
}

impl fmt::Display for ShownState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Inspection { voted_for, base_index, commit_index, .. } = self.inspection;
        if let Some(candidate) = voted_for {
            write!(f, "  voted {candidate}")?;
        }
        f.write_str("  log")?;
        let runs = if self.unknown.has(Variables::LOG) { vec![] } else { self.runs() };
        if self.unknown.has(Variables::LOG) {
            f.write_str(" unknown")?;
        } else if base_index > 0 {
            write!(f, " snapshot through {base_index}/T{}", self.base_term)?;
        } else if runs.is_empty() {
            f.write_str(" empty")?;
        }
        let hidden = runs.len().saturating_sub(RUNS_SHOWN);
        if hidden > 0 {
            f.write_str(" …")?;
        }
        for (first, last, term) in &runs[hidden..] {
            if first == last { write!(f, " {first}:T{term}")? } else { write!(f, " {first}-{last}:T{term}")? }
        }
        if self.unknown.has(Variables::COMMIT) { Ok(()) } else { write!(f, "  commit {commit_index}") }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const S0: Incarnation = Incarnation { server: ServerId::new_const(0), life: 1 };
    const S1: Incarnation = Incarnation { server: ServerId::new_const(1), life: 1 };

    fn scene(until: u64, events: &[(u64, TraceEvent<'_>)]) -> ClusterState {
        let mut scene = ClusterState::at(Instant::from_millis(until));
        events.iter().for_each(|(at, event)| scene.event(Instant::from_millis(*at), event));
        scene
    }

    fn inspected<'a>(inspection: &'a Inspection, kept: Index, terms: &'a [Term]) -> TraceEvent<'a> {
        TraceEvent::Inspected { server: S0, inspection, log: LogChange { base_term: 1, kept, terms }, progress: &[] }
    }

    #[test]
    fn scene_shows_the_state_of_each_server() {
        let events = [
            (0, TraceEvent::Began { servers: 2 }),
            (0, TraceEvent::Started { server: S0 }),
            (0, TraceEvent::Connected { server: S0.server }),
            (10, TraceEvent::StateChanged { server: S0, term: 3, is_leader: true }),
            (20, TraceEvent::Started { server: S1 }),
            (30, TraceEvent::Crashed { server: S1 }),
            (30, TraceEvent::Disconnected { server: S0.server }),
            (40, TraceEvent::Paused { server: S0 }),
        ];
        assert_eq!(scene(10, &events).to_string(), "S0.1  leader    T3  applied 0\nS1.0  not started yet\n");
        assert_eq!(
            scene(20, &events).to_string(),
            "S0.1  leader    T3  applied 0\nS1.1  unknown    cut off  applied 0\n"
        );
        assert_eq!(
            scene(30, &events).to_string(),
            "S0.1  leader    T3  cut off  applied 0\nS1.1  down       applied 0\n"
        );
        assert!(scene(99, &events).to_string().starts_with("S0.1  leader    T3  paused  cut off"));
    }

    #[test]
    fn progress_names_the_peers_of_the_leader() {
        let server = Incarnation { server: ServerId::new(4), life: 1 };
        let inspection = Inspection { role: Role::Leader, ..Inspection::default() };
        let (log, progress) = (LogChange { base_term: 0, kept: 0, terms: &[] }, [3, 4, 5].map(progress));
        let events = [
            (0, TraceEvent::Began { servers: 6 }),
            (0, TraceEvent::Started { server }),
            (0, TraceEvent::Inspected { server, inspection: &inspection, log, progress: &progress }),
        ];
        let text = scene(0, &events).to_string();
        assert!(text.contains("applied 0  S3: next 3 match 2  S5: next 5 match 4\n"), "{text}");
    }

    fn progress(next_index: Index) -> Progress {
        Progress { next_index, match_index: next_index - 1 }
    }

    #[test]
    fn end_of_the_log_is_shown() {
        let state =
            |base_index, last_index| Inspection { current_term: 6, base_index, last_index, ..Inspection::default() };
        let (first, second, third) = (state(0, 6), state(0, 5), state(3, 5));
        let mut events = vec![
            (0, TraceEvent::Began { servers: 1 }),
            (0, TraceEvent::Started { server: S0 }),
            (1, inspected(&first, 0, &[1, 1, 2, 3, 4, 5])),
        ];
        assert!(scene(1, &events).to_string().contains("log … 3:T2 4:T3 5:T4 6:T5  commit 0"), "{}", scene(1, &events));
        events.push((2, inspected(&second, 3, &[6, 6])));
        assert!(scene(2, &events).to_string().contains("log 1-2:T1 3:T2 4-5:T6  commit 0"), "{}", scene(2, &events));
        events.push((3, inspected(&third, 5, &[])));
        let text = scene(3, &events).to_string();
        assert!(text.contains("follower  T6  cut off  log snapshot through 3/T1 4-5:T6"), "{text}");
    }

    #[test]
    fn later_events_are_ignored() {
        let events = [(5, TraceEvent::NetworkChanged { reliable: false, reordering: false })];
        assert_eq!(scene(4, &events).to_string(), "");
        assert_eq!(scene(5, &events).to_string(), "the network is unreliable\n");
    }
}
