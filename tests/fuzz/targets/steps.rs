#![no_main]

use raftlab_fuzz::steps;

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| {
    steps(bytes);
});
