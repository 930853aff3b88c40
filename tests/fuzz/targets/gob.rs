#![no_main]

use raftlab_fuzz::gob;

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| {
    gob(bytes);
});
