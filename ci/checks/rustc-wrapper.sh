#!/bin/sh
# Compiles the programs of tests without optimisation. Cargo's profiles cannot tell them from the library.
#
# Unit tests are short, and most other tests only start raftlab. Only tests/suite plays long runs in its own process.

for argument; do
    if [ "$argument" = --test ] && [ "$CARGO_CRATE_NAME" != suite ]; then
        exec "$@" -C opt-level=0 -C debug-assertions=off
    fi
done
exec "$@"
