//! Hands out runs to all cores, and ends those that are stuck.
//!
//! | File | Contents |
//! |---|---|
//! | `rounds` | `CampaignRunner`, which starts all runs of campaigns. A check or a gate asks for them step by step. |
//! | `iterations` | its methods for a fixed number of iterations |
//! | `session`, `one_run` | play their runs in this process |
//! | `listener` | what they tell their caller |
//! | `cache` | keeps the results of runs |
//! | `engine` | plays items on all cores, also for `raftlab grade` |
//! | `schedule`, `search` | choose the next item |
//! | `budget` | gives each test an equal share of work |
//! | `stop` | ends a campaign early |
//! | `board`, `watchdog` | detect runs that are stuck |
//! | `stopwatch` | measures real time while raftlab can run |
//! | `child` | waits for child processes, and limits them |
//! | `with_watchdog` | plays one run and watches it from another thread |

pub(super) mod board;
pub(super) mod budget;
pub(super) mod cache;
pub(super) mod child;
pub(super) mod engine;
mod iterations;
pub(super) mod listener;
mod one_run;
pub(super) mod rounds;
pub(super) mod schedule;
pub(super) mod search;
pub(super) mod session;
pub(super) mod stop;
pub(super) mod stopwatch;
pub(super) mod watchdog;
pub(super) mod with_watchdog;
