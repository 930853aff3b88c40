//! Commands that use one cache at the same time, as the slices of a class do.

use crate::school::School;

/// Notes whether two of its processes overlap.
const CARGO: &str = r#"#!/bin/sh
here=$(dirname "$0")
if mkdir "$here/busy"; then echo alone; else echo together; fi >>"$here/calls"
sleep 0.2
CARGO=$REAL_CARGO "$REAL_CARGO" "$@"
code=$?
rmdir "$here/busy"
exit $code
"#;

#[test]
fn commands_take_turns_with_the_package_of_the_libraries() {
    let school = School::new();
    school.bench.write("cargo", CARGO);
    let set_up = "chmod +x cargo; export REAL_CARGO=\"${CARGO:-cargo}\" CARGO=\"$PWD/cargo\"";
    let prepare = "$PROGRAM grade --prepare --no-self-check --raftlab \"$RAFTLAB\" --cache \"$CACHE\"";
    school.shell(&format!("{set_up}; {prepare} & {prepare} && wait $!")).says(0, &[]);
    let calls = school.text("calls");
    assert!(calls.contains("alone") && !calls.contains("together"), "{calls}");
}
