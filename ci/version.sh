#!/usr/bin/env bash
# Fails if seeds give other runs than in the last release, and the version is still the same. Baselines and --resume
# rely on the version to tell.
#
# Usage: ci/version.sh [--release]
# --release notes the current state in ci/released.txt. It needs a new version if the digests have changed.
set -euo pipefail
cd "$(dirname "$0")/.."

version=$(grep -m 1 '^version = ' Cargo.toml)
# Other checks keep both files up to date. The baseline has a digest for each test, and for each run in Rust.
state=$(echo "$version" && cat ci/digests.txt &&
    echo "baseline $(jq -c '[.campaign.tests[].digest, .tests[].runs[][1]]' ci/baseline.json | cksum)")

if [ "$version" = "$(head -n 1 ci/released.txt)" ] && ! diff ci/released.txt - <<<"$state" >&2; then
    echo "the digests differ from those of the last release: raise the version in Cargo.toml, and say so in CHANGELOG.md" >&2
    exit 1
fi
if [ "$*" = --release ]; then
    echo "$state" >ci/released.txt
fi
