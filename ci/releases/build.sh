#!/usr/bin/env bash
# Builds raftlab for a release. The compiler first learns from some campaigns which code runs often: this saves a quarter
# to a third of the processor time of each run.
#
# Usage: ci/releases/build.sh TARGET [CARGO OPTION]...
# TARGET is a Rust target that this machine can run. The program is in target/TARGET/release. Needs llvm-profdata in the
# compiler's version, from `rustup component add llvm-tools` or in LLVM_PROFDATA. With the feature `go`, it also needs Go.
set -euo pipefail

[ $# -ge 1 ] || { echo "usage: $0 TARGET [CARGO OPTION]..." >&2; exit 2; }
target=$1
shift
cd "$(dirname "$0")/../.."
tools=$(rustc --print target-libdir)/../bin
profdata=${LLVM_PROFDATA:-$tools/llvm-profdata}
[ -n "$(command -v "$profdata")" ] || { echo "$profdata is missing: rustup component add llvm-tools" >&2; exit 1; }

build() { CARGO_PROFILE_RELEASE_CODEGEN_UNITS=1 CARGO_PROFILE_RELEASE_LTO=thin RUSTFLAGS=$1 cargo build --locked --release --target "$target" "${@:2}"; }

# Git Bash on Windows prints paths that only its own programs understand, except with -W.
profile=$(pwd -W 2>/dev/null || pwd)/target/profile
rm -rf "$profile"
build "-Cprofile-generate=$profile" "$@"
"target/$target/release/raftlab" test all --iterations 5 --traces all --out "$profile/runs"
# About half of a run in Go is raftlab's own code. Without these runs, the compiler would take that code for unused.
if "target/$target/release/raftlab" --version | grep -q 'in Go: yes'; then
    "target/$target/release/raftlab" check 3C 4C/kv-snapshot-recover 5A/shards-join --iterations 4 --no-cache \
        --go labs/go2026 --out "$profile/go-runs"
fi
"$profdata" merge --output "$profile/merged" "$profile"/*.profraw
build "-Cprofile-use=$profile/merged" "$@"
