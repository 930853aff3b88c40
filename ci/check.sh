#!/usr/bin/env bash
# Runs the checks that come after `cargo test`: the lints, and all remaining tests except sweeps. It fetches missing tools.
set -euo pipefail
cd "$(dirname "$0")/.."

[ $# = 0 ] || { echo "usage: $0" >&2; exit 2; }

# Runs a command, and prints how long it has taken.
stage() {
    local start=$SECONDS
    echo "== $1"
    "${@:2}"
    echo "== $1: $((SECONDS - start)) s"
}

# Rust checks a crate on one core, so these run beside the build and the tests. They get their own folder, because cargo locks it.
static_checks() {
    export CARGO_TARGET_DIR=${CARGO_TARGET_DIR:-target}/static-checks
    stage "lints" ci/checks/lint.sh
    stage "documented programs" ci/checks/documented-programs.sh
}

# Downloads leave the cores idle, so cargo compiles meanwhile.
prepare() {
    cargo test --locked --features grade --no-run &
    local build=$!
    source ci/checks/tools.sh
    static_checks >"$static_log" 2>&1 &
    static=$!
    wait $build
}

# Prints the output of the static checks, and fails if they have failed, or if another stage has.
finish() {
    local code=$?
    [ -z "${static:-}" ] || wait "$static" || code=$?
    cat "$static_log"
    rm "$static_log"
    exit $code
}

static_log=$(mktemp)
trap finish EXIT

stage "tools and build" prepare
stage "version" ci/releases/version.sh
stage "size" ci/checks/size.sh
stage "tests" ci/checks/tests.sh
