#!/usr/bin/env bash
# Runs all checks, on a developer's machine and in CI. Needs Rust and a C compiler; ci/tools.sh fetches the rest.
set -euo pipefail
cd "$(dirname "$0")/.."

# Prints the next step, and the seconds since the start. This shows which steps have become slow.
step() { printf '\n== %s (%d s)\n' "$*" "$SECONDS"; }

target=${CARGO_TARGET_DIR:-target}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# Two things run at a time where one alone would leave a core idle: downloads, and compilers of a single crate.
step "tools, and the programs of the tests"
cargo test --locked --features grade --no-run --quiet &
source ci/tools.sh
wait $!

# The lints, the documentation and the package have the same features, so that they share the libraries.
inspect() {
    step "format"
    cargo fmt --all -- --check

    step "lints"
    cargo clippy --locked --workspace --all-targets --all-features -- -D warnings
    ci/lint.sh

    step "documentation"
    RUSTDOCFLAGS="-D warnings" cargo doc --locked --workspace --all-features --no-deps --quiet

    # Checks what a user of the package gets. An old folder could contain a file that the package lacks.
    # With the times in the archive, which are always the same, cargo would not notice changes.
    step "the package is complete"
    rm -rf "$target/package"
    cargo package --locked --allow-dirty --no-verify
    tar -xzmf "$target"/package/raftlab-*.crate -C "$target/package"
    cargo check --locked --all-features --lib --bins --examples --target-dir "$target" \
        --manifest-path "$target"/package/raftlab-*/Cargo.toml
}

step "tests"
# The tests go first, because they need the lock of cargo's folder for a moment.
{ sleep 5; inspect; } >"$work/inspection" 2>&1 &
failed=0
cargo test --locked --features grade --no-fail-fast || failed=1
wait $! || failed=1
cat "$work/inspection"
[ $failed = 0 ] || { echo "a test or a check has failed; see above" >&2; exit 1; }

# tests/suite/student.rs has already built and run raftlab without features, in the release profile.
step "the main job, shortened"
raftlab=$target/debug/raftlab
"$raftlab" test all --iterations 20 --traces failed --out "$work/all"
"$target/debug/examples/reference" test 2A --iterations 5 --traces none

# The reference must not get worse. If that is intended, or if seeds play other runs, commit a new baseline:
# raftlab test all --iterations 20 --save-baseline ci/baseline.json
step "the reference is not worse than its baseline"
"$raftlab" compare ci/baseline.json "$work/all"

# A test checks that all patches apply. Playing all of them takes minutes, so this only plays one for Raft and one
# for the service. They use the libraries that tests/suite/student.rs has already compiled.
step "known bugs are caught"
CARGO_PROFILE_RELEASE_OPT_LEVEL=1 CARGO_PROFILE_RELEASE_DEBUG=false CARGO_PROFILE_RELEASE_LTO=off "$raftlab" \
    bugs commit-prior-term-by-counting no-duplicate-detection --iterations 5 --cache "$target/tmp/grade"

# The same seeds give the same runs, with any number of workers.
step "one worker and two give the same digest"
digest() { "$raftlab" test all --iterations 2 --traces none --jobs "$1" 2>&1 | grep -o 'digest.*'; }
one=$(digest 1)
two=$(digest 2)
[ "$one" = "$two" ] || { echo "one worker: $one, two: $two"; exit 1; }

step "everything is green"
