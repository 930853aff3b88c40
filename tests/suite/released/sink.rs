//! A released `Sink` receives what it always has, although the harness has other events now.

use std::cell::RefCell;
use std::rc::Rc;

use raftlab::api::Submission;
use raftlab::base::{Instant, Seed};
use raftlab::lab::{Edition, Lab, LabTexts, Test};
use raftlab::runner::{Player, play};
use raftlab::trace::{Event, Sink};

use crate::common::Bench;
use crate::{controller, reference_raft as raft, reference_shardkv as shardkv};

#[derive(Default)]
struct Received(Vec<String>);

impl Sink for Received {
    fn event(&mut self, _: Instant, event: &Event<'_>) {
        match event {
            Event::Step { text } => self.0.push(text.to_string()),
            Event::NetworkChanged { reliable, .. } => self.0.push(format!("reliable: {reliable}")),
            Event::Constructed => self.0.push("constructed".to_owned()),
            _ => {}
        }
    }
}

fn received(test: &Test) -> Vec<String> {
    let submission = Submission::raft(raft::make)
        .with_controller(controller::make_server, controller::make_clerk)
        .with_shards(shardkv::make_server, shardkv::make_clerk);
    let sink = Rc::new(RefCell::new(Received::default()));
    let run = play(test, Player::of(submission), Seed(1), Some(sink.clone()), None);
    assert!(run.outcome.passed(), "{:?}", run.outcome);
    sink.take().0
}

#[test]
fn fault_of_a_server_is_a_change_of_the_network() {
    let bench = Bench::new();
    bench.write("own.toml", "[[test]]\nname = 'own'\nservers = 3\nsteps = 'slow clock on S1 by 1 ms'");
    let lab = LabTexts::read(&[bench.path("own.toml")], Edition::To2023).unwrap().lab().unwrap();
    let received = received(lab.tests().next().unwrap());
    let of_steps: Vec<&String> = received.iter().skip_while(|event| *event != "constructed").skip(1).collect();
    assert_eq!(of_steps, ["S1 loses 1ms in each second of its clock", "reliable: false", "reliable: true"]);
}

#[test]
fn groups_are_steps() {
    let lab = Lab::course(Edition::To2023);
    let received = received(lab.tests().find(|test| test.info.name == "shards-join-leave").unwrap());
    assert_eq!(received[..2], ["controller is S0 to S2", "group 100 is S3 to S5"]);
}
