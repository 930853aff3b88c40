//! Public items that only exist for programs written against earlier releases.
//!
//! Each is a view of a private type, or an adapter to the current design, so this module is above all layers. The module that
//! had an item exports it again under its old path. Nothing else in raftlab uses these items, except the public fields
//! `Solution::edition` and `Failure::evidence`.
//!
//! `view` and `variants` contain the conversions. The other files are named after what they keep.

pub(crate) mod actions;
mod edition;
pub(crate) mod fact;
mod gate;
#[cfg(feature = "go")]
mod go_check;
#[cfg(feature = "go")]
mod go_programs;
#[cfg(feature = "grade")]
pub(crate) mod grade;
#[cfg(all(unix, feature = "grade"))]
mod grading;
mod lab;
mod labs;
pub(crate) mod linearizability;
mod listing;
pub(crate) mod mishaps;
pub(crate) mod net;
pub(crate) mod oracle;
mod player;
mod register;
pub(crate) mod report;
mod rule_lists;
pub(crate) mod runner;
mod setup;
pub(crate) mod steps;
pub(crate) mod trace;
mod variants;
mod view;
mod wording;

pub use edition::Edition;
pub use gate::compare;
#[cfg(feature = "go")]
pub use go_check::{Check, conclude};
#[cfg(feature = "go")]
pub use go_programs::{compile_into, load, load_compiled};
pub use labs::{GoLab, Part, SCENARIOS, Target};
pub use player::{Attempt, Campaign, Locator, Player, run};
pub use rule_lists::{ACROSS_GROUPS, AT_ONCE, LINEARIZABILITY, LIVENESS};
pub use setup::{KvSetup, MakeAnyClerk, MakeAnyServer, Setup};
pub use wording::handout;
