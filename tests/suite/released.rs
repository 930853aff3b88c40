//! Programs that were written against earlier releases. The other tests use `Player` and `Campaign`.

mod sink;
mod types;

use std::cell::Cell;
use std::rc::Rc;
use std::time::Duration;

use raftlab::base::{Clock, Seed, Streams};
use raftlab::cluster::{Cluster, GoLab, KvSetup, MakeAnyClerk, MakeAnyServer, Setup, Sharded};
use raftlab::golang::{Part, Target};
use raftlab::lab::{Edition, Lab};
use raftlab::runner::{Attempt, Player, Pulse, Recording, Suspects, play};
use raftlab::scenario;
use raftlab::sim::{Limits, Simulation};
use raftlab::trace::{Trace, Wants};

use crate::{controller, reference_raft as raft, reference_shardkv as shardkv};

#[test]
fn sharded_service_can_be_built_by_hand() {
    let streams = Streams::from(Seed(1));
    let clock = Rc::new(Clock::default());
    let simulation = Simulation::new(clock.clone(), streams.stream("scheduler"), Limits::default(), None);
    let sim = simulation.handle();
    let trace = || Trace::new(clock.clone(), vec![], Wants::default());
    let cluster = |number: usize, server, clerk| {
        let setup = Setup {
            servers: 3,
            unreliable: false,
            snapshots: false,
            latency: Duration::from_millis(1)..=Duration::from_millis(2),
            streams: streams.of_part("group", number as u64),
            make: raft::make,
            kv: Some(KvSetup { server, clerk, max_raft_state: None }),
            first: 3 * number,
        };
        Cluster::new(sim.clone(), sim.group("harness"), trace(), setup)
    };
    let first =
        cluster(0, MakeAnyServer::Single(controller::make_server), MakeAnyClerk::Controller(controller::make_clerk));
    let group = |number| {
        cluster(number, MakeAnyServer::Sharded(shardkv::make_server), MakeAnyClerk::Sharded(shardkv::make_clerk))
    };
    let service = Sharded::new(trace(), first, vec![group(1), group(2)]);

    let read = Rc::new(Cell::new(String::new()));
    let result = read.clone();
    simulation.run(sim.group("test"), async move {
        service.construct().expect("there is nothing to restore");
        service.join(&[0]).await;
        let client = service.client();
        client.put("k", "moved").await;
        service.join(&[1]).await;
        service.leave(&[0]).await;
        result.set(client.get("k").await);
    });
    assert_eq!(read.take(), "moved");
}

#[test]
fn attempt_is_the_run_of_its_seed() {
    let lab = Lab::course(Edition::To2023);
    let test = &lab.parts[0].tests[0];
    let player = Player::watched(raft::make);
    let attempt = Attempt { test, player, seed: Seed(3), pulse: Pulse::default(), suspects: &Suspects::default() };
    assert_eq!(attempt.play(Recording::Nothing, true).run, play(test, player, Seed(3), None, None));
}

#[test]
fn labs_keep_their_names() {
    let for_rust: Vec<&str> = scenario::all().filter(|one| one.go_lab().is_none()).map(|one| one.name).collect();
    assert_eq!(scenario::SCENARIOS.iter().map(|one| one.name).collect::<Vec<_>>(), for_rust);
    assert_eq!(scenario::find("shardkv1-join").and_then(|one| one.go_lab()), Some(GoLab::Sharded));
    let lab = Lab::course(Edition::To2023);
    let sharded = lab.tests().last().expect("there are tests");
    assert_eq!(Target::needed_by(sharded), [Part::ALL[2].into(), Part::ALL[3].into()]);
}
