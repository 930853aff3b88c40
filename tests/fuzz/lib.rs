//! Gives the targets the functions that `tests/suite` also calls.

// raftlab's reader of gob expects this name.
use parsers::base;

#[path = "../suite/parsers.rs"]
mod parsers;

pub fn gob(bytes: &[u8]) -> bool {
    parsers::gob(bytes)
}

pub fn results(bytes: &[u8]) -> bool {
    parsers::results(bytes)
}

pub fn steps(bytes: &[u8]) -> bool {
    parsers::steps(bytes)
}

pub fn trace(bytes: &[u8]) -> bool {
    parsers::trace(bytes)
}
