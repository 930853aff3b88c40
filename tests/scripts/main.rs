//! The scripts and configurations in `ci`. The published package contains neither them nor these tests.
#![cfg(unix)]

#[path = "../common/mod.rs"]
mod common;
mod engines;
mod gradescope;
mod pinned;
mod queue;
mod records;
