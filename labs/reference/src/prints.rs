//! Sends your prints to the trace of their run, with the time and the server. `raftlab grep` finds them there.
//!
//! These macros replace the standard ones in all modules that `main.rs` declares after this one.
#![allow(unused_macros, reason = "they are here for when you need them")]

macro_rules! println {
    ($($argument:tt)*) => { raftlab::trace_println!($($argument)*) };
}

macro_rules! eprintln {
    ($($argument:tt)*) => { raftlab::trace_println!($($argument)*) };
}

macro_rules! print {
    ($($argument:tt)*) => { raftlab::trace_println!($($argument)*) };
}

macro_rules! eprint {
    ($($argument:tt)*) => { raftlab::trace_println!($($argument)*) };
}

macro_rules! dbg {
    ($($argument:tt)*) => { raftlab::trace_dbg!($($argument)*) };
}
