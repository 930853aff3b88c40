#!/usr/bin/env bash
# Runs the tests that `cargo test` has not run, from one queue. .config/nextest.toml selects and orders them.
#
# DEADLINE is a time in seconds since 1970. After it, no optional test starts. Needs the tools of ci/checks/tools.sh.
set -euo pipefail
cd "$(dirname "$0")/../.."

TEST_LOGS=$(realpath -m "${CARGO_TARGET_DIR:-target}/test-logs")
export TEST_LOGS
mkdir -p "$TEST_LOGS"
: >"$TEST_LOGS/times.tsv"
: >"$TEST_LOGS/left-out.txt"

# The unit tests run again, because the features change the code that they test.
already_run=$(cargo nextest list --locked --cargo-quiet --test suite --message-format json |
    jq -r '[."rust-suites"[].testcases | to_entries[] | select(.value.ignored | not) | .key] | join("|")')

# One more test than cores, because tests also wait for fixtures and timeouts.
code=0
cargo nextest run --locked --features grade --profile ci --run-ignored all --test-threads $(($(nproc) + 1)) \
    --filterset "not (binary(suite) and test(/^($already_run)\$/))" || code=$?

echo "The most expensive tests, in CPU seconds; $TEST_LOGS/times.tsv has all:"
awk -F '\t' '{ printf "%7.1f  %s\n", $1 + $2, $4 }' "$TEST_LOGS/times.tsv" | sort -rn | sed -n 1,30p

if [ -s "$TEST_LOGS/left-out.txt" ]; then
    echo "This run is not complete. These tests were left out for lack of time, although nextest counts them as passed:"
    sort "$TEST_LOGS/left-out.txt"
elif [ $code = 0 ]; then
    echo "No test was left out."
fi
exit $code
