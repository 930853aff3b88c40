//! Each duty has a story with a wrong step, and nearly the same story with a legal one.
//!
//! | File | Contents |
//! |---|---|
//! | `story` | Builds the steps of three servers |
//! | `steps` | The duties of a single step |
//! | `links` | The links of an election and of a command |
//!
//! `services/tests.rs` and `services/contracts/tests/` have the duties of a service.

/// Defines a test for each row, and `DUTIES`. `$check` gets the duty, and the story as a function of whether it is wrong.
macro_rules! stories {
    ($check:ident; $($name:ident, $duty:ident: $story:expr;)*) => {
        pub(in crate::analysis::diagnosis) const DUTIES: &[Duty] = &[$(Duty::$duty),*];
        $(#[test]
        fn $name() {
            $check(Duty::$duty, $story);
        })*
    };
}
pub(super) use stories;

mod links;
mod steps;
mod story;

use std::sync::Arc;

use self::story::Story;
use super::explainer::StepLocator;
use super::tracer::ServerStep;
use crate::analysis::diagnosis::duty::Duty;
use crate::lang::source::Listing;
use crate::runner::DataRef;
use crate::sim::base::ServerId;
use crate::sim::evidence::Vocabulary;
use crate::sim::trace::ServerVariable;

pub(super) fn explainer<'a>(steps: &'a [Arc<ServerStep>], listing: &'a Listing) -> StepLocator<'a> {
    StepLocator {
        steps,
        wrong: &[],
        listing,
        lines: Default::default(),
        terms: const { &Vocabulary::Rust },
        encodes_state: true,
        service: None,
        standstill: None,
    }
}

#[test]
fn vote_of_an_earlier_term_is_a_stale_reply() {
    for is_wrong in [true, false] {
        let mut story = Story::new();
        story.campaign(0, 2).asks(1).gets().term(2).vote(Some(0)).answers(true);
        if is_wrong {
            story.campaign(0, 3);
        }
        story.hears().leads();
        let (steps, listing) = (story.steps(), Listing::default());
        let origin = explainer(&steps, &listing)
            .origin_of(DataRef::Memory(ServerId::new(0), ServerVariable::Role), crate::sim::base::Instant::START);
        assert_eq!(
            origin.and_then(|origin| origin.step).map(|step| step.duty),
            is_wrong.then_some(Duty::IgnoreStaleReply)
        );
    }
}

#[test]
fn snapshot_of_the_service_can_be_behind_that_of_the_server() {
    for (index, is_old) in [(1, true), (3, false)] {
        let mut story = Story::new();
        story.given_log(0, &[1, 1, 1], 3).on(0).compact(2).on(0).gets_snapshot(index);
        assert_eq!(super::panic::old_snapshot(&story.steps()[1]).is_some(), is_old);
    }
}

#[test]
fn every_duty_has_a_story() {
    let told = [
        steps::DUTIES,
        links::DUTIES,
        super::services::tests::DUTIES,
        super::services::contracts::tests::DUTIES,
        &[Duty::IgnoreStaleReply, Duty::IgnoreOldSnapshot],
        // These need real goroutines, so the cases in `tests/cases/locations` have them.
        &[Duty::WaitBeforeApply, Duty::LimitSenders],
        // These need a whole period on an unreliable network. The same cases have them.
        &[Duty::OutlastHeartbeats, Duty::SkipConflicts],
    ]
    .concat();
    let missing: Vec<&Duty> = Duty::ALL.iter().filter(|duty| !told.contains(duty)).collect();
    assert!(missing.is_empty(), "{missing:?}");
}
