#![no_main]

use raftlab_fuzz::trace;

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| {
    trace(bytes);
});
