#![no_main]

use raftlab_fuzz::results;

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| {
    results(bytes);
});
