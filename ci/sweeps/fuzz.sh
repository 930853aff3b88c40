#!/usr/bin/env bash
# Fuzzes the parsers in tests/fuzz. Add each input that it finds to tests/fuzz/inputs, where `cargo test` reads it.
#
# Usage: ci/sweeps/fuzz.sh [SECONDS [PARSER]…]
# Needs a C++ compiler, and installs cargo-fuzz if it is missing.
set -euo pipefail
cd "$(dirname "$0")/../.."

seconds=${1:-300}
if [ $# -gt 1 ]; then shift; else set -- gob steps trace results; fi
target=$(realpath -m "${CARGO_TARGET_DIR:-target}")/fuzz
command -v cargo-fuzz >/dev/null || cargo install --locked cargo-fuzz
for parser; do
    mkdir -p "$target/corpus/$parser"
    # The parsers have no unsafe code, so they need no sanitizer, and no nightly compiler.
    cargo fuzz run --fuzz-dir tests/fuzz --target-dir "$target" --sanitizer none --dev "$parser" \
        "$target/corpus/$parser" "tests/fuzz/inputs/$parser" -- \
        -max_total_time="$seconds" -timeout=10 -rss_limit_mb=2048 -max_len=8192 -artifact_prefix="$target/$parser-"
done
