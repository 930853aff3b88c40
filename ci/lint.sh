#!/usr/bin/env bash
# Lints the files that are not Rust, except the older ones in ci/unlinted.txt.
set -euo pipefail
cd "$(dirname "$0")/.."
source ci/tools.sh

# Runs a command on the files whose paths match a pattern, if there are any.
lint() {
    files=$(find .ci benches ci labs src tests -type f | grep -E "$1" | grep -vxFf ci/unlinted.txt) || return 0
    if has "$2"; then xargs "${@:2}" <<<"$files"; else skip "$2 is not installed"; fi
}

unformatted=$(lint '\.go$' gofmt -l)
[ -z "$unformatted" ] || { echo "run gofmt on $unformatted"; exit 1; }
GOOS=wasip1 GOARCH=wasm go -C src/golang/guest vet ./...
lint '\.sh$|^\.ci/run$' shellcheck --external-sources
lint '\.py$' ruff check --quiet --no-cache
lint '^(benches|ci|labs|src)/.*\.py$' mypy --strict --cache-dir /dev/null
lint '\.m?js$' npx --yes oxlint@1 --deny-warnings
