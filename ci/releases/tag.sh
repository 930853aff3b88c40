#!/usr/bin/env bash
# Fails unless a tag names the version of these sources, and that version is recorded. A published version cannot be replaced.
#
# Usage: ci/releases/tag.sh TAG
set -euo pipefail
cd "$(dirname "$0")/../.."
source ci/releases/records.sh

[ $# = 1 ] || { echo "usage: $0 TAG" >&2; exit 2; }
version=$(version_in .)
[ "$1" = "v$version" ] || fail "the tag is $1, but Cargo.toml has version $version: delete the tag, and push v$version instead"
[ "$(recorded version)" = "$version" ] ||
    fail "$version is not recorded: delete the tag, run ci/record.sh, commit its files, and tag that commit"
