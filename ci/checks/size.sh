#!/usr/bin/env bash
# Fails if the machine code of the library exceeds its budget. Its size decides how long a newcomer compiles.
#
# It measures the libraries that the tests use, so in .ci/run it compiles nothing. Needs jq and binutils.
set -euo pipefail
cd "$(dirname "$0")/../.."

[ $# = 0 ] || { echo "usage: $0" >&2; exit 2; }

# In KB, by feature, for Rust 1.95 on x86-64. Each is up to 5 % above the size at its last change.
budgets=(default:11400 grade:18200)

# Prints the KB of machine code in the library with a feature. A build with other settings than CI's has other code.
kilobytes() {
    local library
    local -x RUSTC_WORKSPACE_WRAPPER=$PWD/ci/checks/rustc-wrapper.sh
    library=$(CARGO_INCREMENTAL=0 cargo test --locked --quiet --no-run --test suite --features "$1" --message-format json |
        jq -ers '.[].filenames[]? | select(test("/libraftlab[^/]*[.]rlib$"))') || return
    size -A "$library" | awk '$1 ~ /^\.text/ { sum += $2 } END { print int(sum / 1000); exit sum == 0 }'
}

for entry in "${budgets[@]}"; do
    feature=${entry%:*} budget=${entry#*:}
    actual=$(kilobytes "$feature")
    echo "$feature: $actual KB of machine code; the budget is $budget KB"
    [ "$actual" -le "$budget" ] || { echo "the library is too large; see \"Compile time\" in benches/README.md" >&2; exit 1; }
done
