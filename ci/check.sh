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

target=${CARGO_TARGET_DIR:-target}
logs=$(mktemp -d)
background=()

# Starts a stage in the background. It gets its own build folder, because cargo locks that.
start() {
    CARGO_TARGET_DIR=$target/$1 stage "$@" >"$logs/$1" 2>&1 &
    background+=($!)
}

# Downloads leave the cores idle, so cargo compiles meanwhile.
prepare() {
    cargo test --locked --features grade --no-run &
    local build=$!
    source ci/checks/tools.sh
    # The build ends with minutes on one core. A low priority saves this work for the other core.
    start documented-programs nice -n 10 ci/checks/documented-programs.sh
    wait $build
}

# Clippy needs the same macros and build scripts as the tests, and compiling them again would take minutes.
start_lints() {
    if [ ! -d "$target/lint" ]; then
        mkdir "$target/lint"
        cp -a "$target/debug" "$target/lint"
    fi
    start lint ci/checks/lint.sh
}

# Prints the output of the checks in the background, and fails if they have failed, or if another stage has.
finish() {
    local code=$? check
    for check in "${background[@]}"; do
        wait "$check" || code=$?
    done
    find "$logs" -type f -exec cat {} +
    rm -r "$logs"
    exit $code
}

trap finish EXIT

stage "tools and build" prepare
start_lints
stage "version" ci/releases/version.sh
stage "size" ci/checks/size.sh
stage "tests" ci/checks/tests.sh
