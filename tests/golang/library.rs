//! Programs that load solutions in Go themselves.

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;

use raftlab::base::Seed;
use raftlab::golang::{self, Check, Loader, Part, Target};
use raftlab::lab::{Edition, Lab, Test};
use raftlab::runner::{Player, Rules, RunConfig, play};
use raftlab::trace::{Event, Sink};

use crate::common::in_own_process;
use crate::{Solution, common, reference};

fn test_named(name: &str) -> Arc<Test> {
    Lab::course(Edition::To2023).select(&[name.to_owned()], None).expect("there is such a test").remove(0)
}

#[test]
fn one_process_tests_twenty_solutions() {
    in_own_process("library::one_process_tests_twenty_solutions", || {
        let cache = common::Bench::new();
        let cache = cache.path("programs");
        let tests = [test_named("basic-agree")];
        for number in 0..20 {
            let has_bug = number % 4 == 1;
            let mut copy = Solution::new();
            if has_bug {
                copy = copy.with("raft/raft.go", "func Make(", "func init() { panic(1) }\nfunc Make(");
            }
            let solution = golang::Solution::find(&copy.0.path("src")).expect("it is a solution");
            let loader = Loader::new(&solution, &cache, 1).expect("Go is installed");
            // The first 17 use the interface of earlier releases, which had room for 16.
            let config = if number < 17 {
                loader.load(Part::Raft, &mut drop).expect("it compiles");
                Player::of(solution.submission()).into()
            } else {
                RunConfig::new(loader.programs(&tests, &mut drop).expect("it compiles"), Rules::ALL)
            };
            let run = play(&tests[0], config, Seed(1), None, None);
            assert_eq!(run.outcome.passed(), !has_bug, "solution {number}: {:?}", run.outcome);
        }
    });
}

#[test]
fn interface_of_earlier_releases_works() {
    in_own_process("library::interface_of_earlier_releases_works", || {
        let bench = common::Bench::new();
        let solution = golang::Solution::find(&reference()).expect("it is a solution");
        golang::load(&solution, Part::Raft, &bench.path("programs")).expect("it compiles");

        // A submission also runs the labs that it has no functions for.
        let texts =
            raftlab::lab::LabTexts::read(&[reference().with_file_name("2024").join("2.toml")], Edition::From2024)
                .expect("it is there");
        let single = texts.lab().expect("it is valid").parts[0].tests[0].clone();
        golang::load(&solution, Target::needed_by(&single)[0], &bench.path("programs")).expect("it compiles");
        let player = Player::of(solution.submission_of_all_labs());
        assert!(play(&single, player, Seed(1), None, None).outcome.passed());

        let test = test_named("basic-agree");
        let check = Rc::new(RefCell::new(Check::new(3)));
        let run = play(&test, player, Seed(1), Some(check.clone()), None);
        assert!(run.outcome.passed() && run.shown.has_whole_state(true));
        assert_eq!(golang::conclude(Part::Raft, &check.borrow()), [""; 0]);

        // Now the logs end before a command that was accepted long ago.
        let server = raftlab::base::Incarnation { server: raftlab::base::ServerId::new(0), life: 1 };
        let command = raftlab::base::Command::integer(1);
        let at = raftlab::base::Instant::from_millis;
        check.borrow_mut().event(at(5_000), &Event::CommandAccepted { server, index: 99, term: 1, command: &command });
        check.borrow_mut().event(at(9_000), &Event::Constructed);
        assert!(golang::conclude(Part::Raft, &check.borrow()).contains(&"log"));
        assert!(!play(&test, player, Seed(1), None, None).shown.has_whole_state(true));
    });
}
