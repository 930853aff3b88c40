#!/usr/bin/env bash
# Compares the public interface with that of the last release. Needs the history of the repository.
set -euo pipefail
cd "$(dirname "$0")/../.."
source ci/releases/records.sh

command -v cargo-semver-checks >/dev/null || cargo install --locked cargo-semver-checks
# Otherwise, the numbers of the versions would decide which changes are allowed.
compare=(cargo semver-checks --baseline-rev "$(recorded commit)" --release-type minor)
"${compare[@]}" --all-features
# This also notices an item that has moved behind a feature.
"${compare[@]}" --only-explicit-features --features harness-docs
