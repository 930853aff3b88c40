//! The interface for libraries in Rust, with servers that follow a script.

mod features;

use std::sync::{Arc, Mutex};
use std::time::Duration;

use crate::library::{Assumption, Bytes, Change, Entry, Env, Feature, Library, Meaning, Message, Node, Role, State};
use crate::runner::{RuleSettings, Run, RunConfig, run_once};
use crate::sim::base::Seed;
use crate::tester::lab::{Edition, LabTexts};

#[derive(PartialEq, Debug)]
enum Input {
    /// The number of the incarnation.
    Start(u32),
    /// The number of the tick in the first incarnation.
    Tick(u32),
    Message(Bytes),
    Command(Bytes),
    Read(u64),
    Change(Change),
}

type Script = Arc<dyn Fn(&Env, Input) + Send + Sync>;

struct Scripted {
    env: Env,
    script: Script,
    ticks: u32,
}

impl Node for Scripted {
    fn receive(&mut self, message: Message) {
        (self.script)(&self.env, Input::Message(message.data));
    }

    fn propose(&mut self, command: Bytes) {
        (self.script)(&self.env, Input::Command(command));
    }

    fn read(&mut self, id: u64) {
        (self.script)(&self.env, Input::Read(id));
    }

    fn change(&mut self, change: Change) {
        (self.script)(&self.env, Input::Change(change));
    }

    fn tick(&mut self) {
        self.ticks += 1;
        if self.env.ctx().incarnation().life == 1 {
            (self.script)(&self.env, Input::Tick(self.ticks));
        }
    }
}

/// Runs three servers whose election timeout is two seconds.
fn run(rules: &str, steps: &str, script: impl Fn(&Env, Input) + Send + Sync + 'static) -> Run {
    run_with("servers = 3", 1, rules, steps, script)
}

fn run_with(
    keys: &str,
    seed: u64,
    rules: &str,
    steps: &str,
    script: impl Fn(&Env, Input) + Send + Sync + 'static,
) -> Run {
    let library = scripted(script)
        .with_features([Feature::Reads, Feature::Changes, Feature::Transfers])
        .with_choices("size", [1, 2, 3])
        .with_choices("flag", [true, false]);
    run_library(library, &format!("{keys}\nsteps = '''\n{steps}'''"), seed, rules)
}

fn scripted(script: impl Fn(&Env, Input) + Send + Sync + 'static) -> Library {
    let script: Script = Arc::new(script);
    Library::new(Duration::from_secs(2), move |env| {
        script(&env, Input::Start(env.ctx().incarnation().life));
        Scripted { env, script: script.clone(), ticks: 0 }
    })
}

/// Runs the test with these keys.
fn run_library(library: Library, keys: &str, seed: u64, rules: &str) -> Run {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("own.toml");
    std::fs::write(&file, format!("[[test]]\nname = \"own\"\n{keys}")).unwrap();
    let lab = LabTexts::read(&[file], Edition::To2023).unwrap().lab().unwrap();
    let rules = RuleSettings { watching: rules.parse().unwrap(), strict: true, ..RuleSettings::ALL };
    run_once(lab.tests().next().unwrap(), RunConfig::new(library, rules), Seed(seed), None, None)
}

#[track_caller]
fn assert_finds(run: &Run, rule: Option<&str>) {
    assert_eq!(run.outcome.finding().map(|finding| &*finding.rule), rule, "{:?}", run.outcome);
}

/// Returns what a script has noted in a run that passes.
fn notes<T: Send + 'static>(steps: &str, script: fn(&Env, Input) -> Option<T>) -> Vec<T> {
    let notes = Arc::new(Mutex::new(vec![]));
    let shared = notes.clone();
    assert_finds(&run("none", steps, move |env, input| shared.lock().unwrap().extend(script(env, input))), None);
    std::mem::take(&mut notes.lock().unwrap())
}

fn entries(terms: &[u64]) -> Vec<Entry> {
    (1..).zip(terms).map(|(index, term)| Entry::new(index, *term, 0, "x")).collect()
}

#[test]
fn a_second_of_a_test_has_four_election_timeouts() {
    let ticks = notes("sleep 1 s", |env, input| (env.id() == 1 && input != Input::Start(1)).then(|| env.ctx().now()));
    assert_eq!(ticks.len(), 40);
    assert_eq!(ticks[10] - ticks[0], Duration::from_secs(2));
}

#[test]
fn order_of_wakes_does_not_change_the_run() {
    let digest = |order: [usize; 4]| {
        let script = move |env: &Env, _| {
            let bells = [(); 4].map(|()| crate::api::Notify::new());
            for (number, bell) in (0..).zip(bells.clone()) {
                let own = env.clone();
                env.ctx().spawn(async move {
                    bell.notified().await;
                    own.store().set_snapshot(0, 0, vec![0; number]);
                    own.store().sync();
                });
            }
            let pause = env.ctx().sleep(Duration::from_millis(1));
            env.ctx().spawn(async move {
                pause.await;
                order.iter().for_each(|number| bells[*number].notify());
            });
        };
        run("none", "sleep 100 ms", script).digest
    };
    assert_eq!(digest([0, 1, 2, 3]), digest([3, 1, 0, 2]));
}

#[test]
fn crash_keeps_the_synced_writes_before_it() {
    for (crash, kept) in [
        ("before its next save", (0, 0, false)),
        ("after its next save", (7, 0, false)),
        ("after its 2nd save", (7, 3, false)),
        ("after its 3rd save", (7, 1, false)),
        ("after its 9th save", (7, 1, true)),
    ] {
        let found = notes(&format!("crash S0 {crash}\nsleep 100 ms\nrestart S0"), |env, input| {
            let store = env.store();
            if input == Input::Tick(1) {
                store.set_vote(7, 0);
                store.append(entries(&[1, 1, 1]));
                store.truncate(2..);
                store.set("key", "value");
                store.sync();
                store.set_vote(8, 0);
            }
            (input == Input::Start(2)).then(|| (store.vote().0, store.last_index(), store.get("key").is_some()))
        });
        assert_eq!(found, [kept], "{crash}");
    }
}

#[test]
fn log_only_has_the_entries_that_continue_the_snapshot() {
    let found = notes("sleep 1 ms", |env, input| {
        let store = Some(env.store()).filter(|_| input == Input::Start(1))?;
        store.append(entries(&[1, 1, 2]));
        store.append([Entry::new(9, 2, 0, "after a gap")]);
        let (index, term) = [(2, 1), (2, 2), (8, 2)][env.id() as usize - 1];
        store.compact(index, term, "new");
        store.set_snapshot(1, 1, "old");
        assert_eq!(store.snapshot().data, "new");
        Some(store.entries(..).iter().map(|entry| entry.index).collect::<Vec<_>>())
    });
    assert_eq!(found, [vec![3], vec![], vec![9]]);
}

#[test]
fn messages_arrive_whether_or_not_they_answer_one() {
    let mut found = notes("sleep 6 s", |env, input| {
        match input {
            Input::Tick(1 | 230) if env.id() == 1 => env.send(2, Meaning::Other, b"never answered"),
            Input::Tick(2) if env.id() == 1 => {
                [0, 2, 4, 258].into_iter().for_each(|to| env.send(to, Meaning::PreVote { term: 1 }, b"ask"));
            }
            Input::Message(data) if data == "ask" => {
                env.send(1, Meaning::PreVoteReply { term: 1, granted: true }, b"");
                env.send(1, Meaning::PreVoteReply { term: 1, granted: true }, b"again");
            }
            Input::Message(data) => return Some(data),
            _ => {}
        }
        None
    });
    found.sort();
    assert_eq!(found, ["", "again", "never answered", "never answered"]);
}

/// S0 calls S1, which confirms the receipt, and accepts the entry with a one-way message.
#[test]
fn one_way_message_is_never_the_result_of_a_call() {
    struct Mixed {
        env: Env,
        answers: &'static [&'static str],
        notes: Arc<Mutex<Vec<String>>>,
    }

    impl Node for Mixed {
        fn receive(&mut self, message: Message) {
            if self.env.id() == 1 {
                return self.notes.lock().unwrap().push(format!("receives {:?}", message.data));
            }
            self.env.store().append(entries(&[1]));
            self.env.show(State::new(1, 1, Role::Follower, 0));
            let accepted = Meaning::Accepted { term: 1, index: 1 };
            for answer in self.answers {
                match *answer {
                    "sync" => self.env.store().sync(),
                    "send" => self.env.send(1, accepted, b"accepted"),
                    "reply" => self.env.reply(&message, accepted, b"result"),
                    _ => self.env.reply(&message, Meaning::Other, b"result"),
                }
            }
        }

        fn propose(&mut self, _: Bytes) {}
    }

    let both = [r#"receives b"accepted""#, r#"returns Some(b"result")"#];
    let unsynced = Some("durable before visible");
    let cases: [(&[&str], &[&str], _); 7] = [
        (&["sync", "send", "receipt"], &both, None),
        (&["receipt", "sync", "send"], &both, None),
        (&["sync", "send", "reply"], &both, None),
        (&["sync", "reply", "send"], &both, None),
        (&["receipt", "receipt", "sync", "send"], &both, None),
        (&["sync", "send"], &[both[0], "returns None"], None),
        (&["receipt", "send", "sync"], &[], unsynced),
    ];
    for (answers, expected, rule) in cases {
        let notes = Arc::new(Mutex::new(vec![]));
        let shared = notes.clone();
        let library = Library::new(Duration::from_secs(2), move |env: Env| {
            env.store().set_vote(1, 1);
            env.store().sync();
            let (own, notes) = (env.clone(), shared.clone());
            if env.id() == 1 {
                env.ctx().spawn(async move {
                    own.ctx().sleep(Duration::from_secs(1)).await;
                    let append = Meaning::Append { term: 1, index: 0, log_term: 0, entries: 1, commit: 0 };
                    let result = own.call(2, append, b"").await;
                    notes.lock().unwrap().push(format!("returns {result:?}"));
                });
            }
            Mixed { env, answers, notes: shared.clone() }
        });
        assert_finds(&run_library(library, "servers = 2\nsteps = 'sleep 6 s'", 1, "durable-before-visible"), rule);
        let mut notes = notes.lock().unwrap().clone();
        notes.sort();
        assert!(rule.is_some() || notes == expected, "{answers:?}: {notes:?}");
    }
}

#[test]
fn accepted_entries_must_be_durable_when_the_reply_leaves() {
    // Two appends are open. The follower has synced the first entry, and syncs the second just after its reply.
    for (accepted, rule) in [(1, None), (2, Some("durable before visible"))] {
        let run = run("durable-before-visible", "sleep 1 s", move |env, input| match (env.id(), input) {
            (_, Input::Start(_)) => {
                env.store().set_vote(1, 1);
                env.store().append(entries(&[1]));
                env.store().sync();
                env.store().append(entries(&[1, 1]));
                env.show(State::new(1, 1, Role::Follower, 0));
            }
            (1, Input::Tick(tick @ (1 | 2))) => {
                env.send(2, Meaning::Append { term: 1, index: 0, log_term: 0, entries: tick as usize, commit: 0 }, b"");
            }
            (2, Input::Tick(5)) => {
                env.send(1, Meaning::Accepted { term: 1, index: accepted }, b"");
                env.store().sync();
            }
            _ => {}
        });
        assert_finds(&run, rule);
    }
}

#[test]
fn only_a_promise_needs_a_durable_term() {
    let heartbeat = (Meaning::Heartbeat { term: 1, commit: 0 }, Meaning::HeartbeatReply { term: 1 });
    let vote = (Meaning::Vote { term: 1, index: 0, log_term: 0 }, Meaning::VoteReply { term: 1, granted: true });
    for ((request, reply), rule) in [(heartbeat, None), (vote, Some("durable before visible"))] {
        let run = run("durable-before-visible", "sleep 1 s", move |env, input| {
            env.store().set_vote(1, 1);
            env.show(State::new(1, 1, Role::Follower, 0));
            match (env.id(), input) {
                (1, Input::Tick(1)) => {
                    env.store().sync();
                    env.send(2, request, b"");
                }
                (2, Input::Message(_)) => env.send(1, reply, b""),
                _ => {}
            }
        });
        assert_finds(&run, rule);
    }
}

/// S0 asks for votes in terms 1 and 2. Both requests wait in the queue of S1, which is already in term 2.
#[test]
fn refusal_of_a_queued_request_does_not_hide_the_next_vote() {
    let run = run("quorum-certificate", "pause S1\nsleep 100 ms\nresume S1\nsleep 1 s", |env, input| {
        match (env.id(), input) {
            (1, Input::Tick(term @ (1 | 2))) => {
                env.show(State::new(term.into(), 1, Role::Candidate, 0));
                env.send(2, Meaning::Vote { term: term.into(), index: 0, log_term: 0 }, b"");
            }
            (2, Input::Tick(8)) => {
                env.show(State::new(2, 1, Role::Follower, 0));
                env.send(1, Meaning::VoteReply { term: 2, granted: false }, b"");
                env.send(1, Meaning::VoteReply { term: 2, granted: true }, b"granted");
            }
            (1, Input::Message(data)) if data == "granted" => env.show(State::new(2, 1, Role::Leader, 0)),
            _ => {}
        }
    });
    assert_finds(&run, None);
}

#[test]
fn restored_vote_must_have_been_asked_for() {
    let vote = Meaning::Vote { term: 1, index: 0, log_term: 0 };
    for (request, rule) in [(vote, None), (Meaning::PreVote { term: 1 }, Some("grant rule"))] {
        let run = run("grant-rule", "sleep 1 s\nrestart S1", move |env, input| match input {
            Input::Tick(1) if env.id() == 1 => env.send(2, request, b""),
            Input::Message(_) => {
                env.store().set_vote(1, 1);
                env.store().sync();
            }
            _ => {}
        });
        assert_finds(&run, rule);
    }
}

#[test]
fn adapter_may_show_each_write_of_an_election() {
    for (vote, rule) in [(1, None), (2, Some("role transitions"))] {
        let run = run("role-transitions", "sleep 1 s", move |env, input| {
            if matches!((env.id(), input), (1, Input::Tick(1))) {
                env.show(State::new(1, 0, Role::Follower, 0));
                env.show(State::new(1, vote, Role::Candidate, 0));
                env.show(State::new(2, 0, Role::Candidate, 0));
                env.show(State::new(2, 1, Role::Candidate, 0));
            }
        });
        assert_finds(&run, rule);
    }
}

#[test]
fn deposed_leader_must_not_send_a_later_commit_index() {
    for (commit, rule) in [(0, None), (1, Some("request truth"))] {
        let run = run("request-truth", "sleep 1 s", move |env, input| match (env.id(), input) {
            (1, Input::Tick(1)) => env.show(State::new(1, 1, Role::Leader, 0)),
            (2, Input::Tick(3)) => {
                env.store().append(entries(&[2]));
                env.show(State::new(2, 2, Role::Leader, 1));
            }
            (1, Input::Tick(5)) => env.send(3, Meaning::Heartbeat { term: 1, commit }, b""),
            _ => {}
        });
        assert_finds(&run, rule);
    }
}

#[test]
fn term_that_was_not_synced_can_be_lost_and_used_again() {
    let run = run("request-truth,term-monotonicity", "sleep 100 ms\nrestart S0\nsleep 1 s", |env, input| {
        if env.id() == 1 && input == Input::Tick(1) {
            env.store().append(entries(&[1]));
            env.show(State::new(2, 1, Role::Follower, 0));
            env.show(State::new(2, 1, Role::Candidate, 0));
            env.store().set("an older write", "");
            env.store().truncate(..);
            env.store().sync();
        } else if input == Input::Start(2) {
            env.show(State::default());
            env.show(State::new(2, 1, Role::Candidate, 0));
            env.send(2, Meaning::Vote { term: 2, index: 0, log_term: 0 }, b"");
        }
    });
    assert_finds(&run, None);
}

#[test]
fn tests_count_commands_and_only_other_entries_can_be_left_out() {
    let steps = "one 5 on 1 server at index 1\none 6 on 1 server at index 2\nexpect 6 at index 2 on 1 server\nexpect nothing at index 3";
    for (kind, rule) in [(1, None), (0, Some("apply"))] {
        let run = run("none", steps, move |env, input| match input {
            Input::Start(_) if env.id() == 1 => env.show(State::new(1, 1, Role::Leader, 0)),
            Input::Command(command) => {
                let index = env.store().last_index() + 2;
                env.store().append([Entry::new(index - 1, 1, kind, "own"), Entry::new(index, 1, 0, command.clone())]);
                env.show(State::new(1, 1, Role::Leader, index));
                env.apply(index, &command);
                env.store().compact(index, 1, env.snapshot(index));
            }
            _ => {}
        });
        assert_finds(&run, rule);
    }
}

#[test]
fn wrong_snapshots_and_absurd_indices_fail_the_run() {
    let mistakes: [fn(&Env); 3] =
        [|env| env.restore(b"other"), |env| drop(env.snapshot(3)), |env| env.apply(u64::MAX, b"x")];
    for mistake in mistakes {
        assert_finds(&run("none", "sleep 1 s", move |env, _| mistake(env)), Some("apply"));
    }
}

#[test]
fn dropped_proposals_do_not_use_up_the_time() {
    let run = run("none", "start 1000 commands on S0", |env, _| env.show(State::new(1, 1, Role::Leader, 0)));
    assert_finds(&run, None);
    assert!(run.figures.virtual_time < Duration::from_secs(10), "{:?}", run.figures);
}
