#!/usr/bin/env bash
# Plays both references with a built raftlab, and compares the digests with ci/checks/digests.txt. All platforms must play the same runs.
#
# Usage: ci/checks/smoke.sh [--save] [EMULATOR…] PROGRAM
# The digest of a solution in Go depends on the exact version of Go. --save writes the file instead.
set -euo pipefail

mode=
case ${1:-} in --save) mode=$1 && shift ;; esac
[ $# -ge 1 ] || { echo "usage: $0 [--save] [EMULATOR…] PROGRAM" >&2; exit 2; }
repository=$(cd "$(dirname "$0")/../.." && pwd)
program=${*: -1}
raftlab=("${@:1:$#-1}" "$(cd "$(dirname "$program")" && pwd)/$(basename "$program")")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir "$work/rust"
cp -R "$repository/labs/go" "$work/go"

# Plays a campaign in a folder, continues it, and searches its traces. Prints its digest.
play() {
    cd "$work/$1"
    "${raftlab[@]}" test "${@:2}" --out runs 2>log || { cat log >&2; return 1; }
    "${raftlab[@]}" test "${@:2}" --out runs --resume 2>again || { cat again >&2; return 1; }
    "${raftlab[@]}" grep 'LEAD.*leads' runs >found || { echo "the traces of $1 cannot be searched" >&2; return 1; }
    grep -o 'digest [0-9a-f]*' log | cut -d ' ' -f 2
}

rust=$(play rust 2C 3A/kv-basic 4B/shards-join-leave -n 3)
go=$(play go 3A 3C/unreliable-agree 3D/snapshot-basic -n 2)
version=$(grep -o 'go1\.[0-9a-z.]*' "$work/go/log" | head -1)
pinned=$repository/ci/checks/digests.txt
if [ "$mode" = --save ]; then
    printf 'rust %s\n%s %s\n' "$rust" "$version" "$go" >"$pinned"
fi
for line in "rust $rust" "$version $go"; do
    if grep -qxF "$line" "$pinned"; then
        echo "as pinned: $line"
    else
        printf 'ci/checks/digests.txt lacks "%s". If seeds are meant to play other runs, run this script with --save.\n' "$line" >&2
        exit 1
    fi
done
