//! Macros that print to the trace. A new crate uses them in its own `println!` and `dbg!`.
//!
//! raftlab cannot export macros with the standard names: `println!` would be ambiguous in each program with `use raftlab::*`.

/// Like `println!`, but writes to the trace of the current run, with the time and the server. Outside of a run, it writes
/// to stderr.
///
/// Unlike `log::debug!`, it also evaluates its arguments in a run without a trace, so that both runs are the same.
#[macro_export]
macro_rules! trace_println {
    () => {
        $crate::trace_println!("")
    };
    ($($argument:tt)+) => {
        $crate::api::print_to_trace(&::std::format!($($argument)+), |text| ::std::eprintln!("{}", text))
    };
}

/// Like `dbg!`, but writes to the trace, as [`trace_println!`] does. Each value takes one line, which suits `grep`.
#[macro_export]
macro_rules! trace_dbg {
    () => {
        $crate::trace_println!("[{}:{}]", ::std::file!(), ::std::line!())
    };
    ($value:expr $(,)?) => {
        // With `let`, temporaries in the expression would not live long enough.
        match $value {
            value => {
                $crate::trace_println!("[{}:{}] {} = {:?}", ::std::file!(), ::std::line!(), ::std::stringify!($value), &value);
                value
            }
        }
    };
    ($($value:expr),+ $(,)?) => {
        ($($crate::trace_dbg!($value)),+)
    };
}

#[doc(hidden)]
#[cfg(not(target_family = "wasm"))]
pub fn print_to_trace(text: &str, outside_of_run: fn(&str)) {
    if !super::logger::print_in_run(text) {
        outside_of_run(text);
    }
}

/// A graded submission has no stderr.
#[doc(hidden)]
#[cfg(target_family = "wasm")]
pub fn print_to_trace(text: &str, _outside_of_run: fn(&str)) {
    for line in text.lines() {
        log::info!("{line}");
    }
}
