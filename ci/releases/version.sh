#!/usr/bin/env bash
# Fails unless the version, the changelog, the digests and SAME_RUNS agree with the record of the last release. Baselines and
# --resume rely on the version to tell whether seeds give the same runs.
#
# Any commit may become a release, so each must pass, and not only the last one before a tag.
# Needs jq and zstd, but no history. Other checks keep the digests and the baselines up to date.
set -euo pipefail
cd "$(dirname "$0")/../.."
source ci/releases/records.sh

[ $# = 0 ] || { echo "usage: $0; ci/record.sh records a release" >&2; exit 2; }
version=$(version_in .)
released=$(recorded version)
remedy="run ci/record.sh with the commit of that release"

# Prints a line for each test of a baseline, with the digests of its runs.
runs_in() { zstd -dcf <"$1" | jq -er '.tests[] | "\(.test) \([.runs[][1]])"' | LC_ALL=C sort; }

# Succeeds if the second baseline has all runs of the first. It may have new tests. A third argument is a pattern for the tests
# that do not count.
keeps_runs() {
    local earlier later
    { earlier=$(runs_in "$1") && later=$(runs_in "$2"); } || fail "$1 or $2 is not a baseline"
    ! grep -qEv "${3:-^$}" < <(LC_ALL=C comm -23 <(echo "$earlier") <(echo "$later"))
}

# Prints the baseline that a release had in ci/baseline.json.
rust_baseline_of() { zstd -dc "tests/fixtures/stored/releases/$1.tar.zst" | tar -xO ./all-tests.json.zst | zstd -dc; }

check_record() {
    local newest piece sum
    newest=$(headings | sed -n '/^[0-9]/{p;q;}')
    [ "$newest" = "$released" ] || fail "the newest version in CHANGELOG.md is $newest, but ci/releases/released.txt has $released: $remedy"
    [[ $(recorded commit) =~ ^[0-9a-f]{40}$ ]] || fail "ci/releases/released.txt lacks the commit of $released: restore the file"
    [ -n "$(recorded digest)" ] || fail "ci/releases/released.txt lacks the digests of $released: restore the file"
    for piece in $(pieces_of "$released"); do
        [ -n "$(recorded "stored ${piece//\//\\/}")" ] || fail "ci/releases/released.txt lacks $piece: restore the file"
    done
    while read -r piece sum; do
        [ -e "$piece" ] || fail "$piece is missing, but belongs to a release: restore it"
        [ "$(checksum "$piece")" = "$sum" ] ||
            fail "$piece has changed, but belongs to a release: restore it, and raise the version if you need a new one"
    done < <(recorded stored)
}

check_released_version() {
    local raise="raise the version in Cargo.toml" state='[.campaign.tests[].digest, .tests[].runs[][1]]'
    [ "$(headings | head -n 1)" = "$released" ] || fail "CHANGELOG.md has changes after $released: $raise"
    diff <(recorded digest) ci/checks/digests.txt >&2 || fail "ci/checks/digests.txt differs from that of $released: $raise"
    [ "$(rust_baseline_of "$released" | jq -c "$state")" = "$(jq -c "$state" ci/baseline.json)" ] ||
        fail "ci/baseline.json has other tests or runs than that of $released: $raise"
}

# Fails unless the unreleased changes warn the users of a language.
require_warning() {
    local sentence="In $1, seeds give other runs" changes
    changes=$(awk '/^## / { inside = $2 == "Unreleased" } inside' CHANGELOG.md | tr '\n' ' ')
    [[ $changes = *"$sentence"* ]] || fail "the runs in $1 differ from those of $released: write \"$sentence\" under \"Unreleased\" in CHANGELOG.md"
}

check_new_version() {
    local major minor patch go digest baselines=tests/fixtures/stored/go-baselines
    IFS=. read -r major minor patch <<<"$released"
    case $version in
        "$major.$minor.$((patch + 1))" | "$major.$((minor + 1)).0" | "$((major + 1)).0.0") ;;
        *) fail "$version does not follow $released, the last recorded release. If there was one in between, $remedy" ;;
    esac
    [ -z "$(git tag --list "v$version" 2>/dev/null)" ] || fail "$version has a tag, but no record: $remedy"
    [ "$(headings | head -n 1)" = Unreleased ] || fail "$version is not released: begin CHANGELOG.md with the heading \"Unreleased\""

    keeps_runs <(rust_baseline_of "$released") ci/baseline.json || require_warning Rust
    # Another version of Go always gives other runs. That is no change of raftlab.
    read -r go digest < <(recorded digest | grep '^go')
    grep -q "^$go " ci/checks/digests.txt || return 0
    grep -qxF "$go $digest" ci/checks/digests.txt || require_warning Go
    if [ -e "$baselines/$version.json.zst" ]; then
        keeps_runs "$baselines/$released.json.zst" "$baselines/$version.json.zst" || require_warning Go
    fi
}

# Prints the earlier releases whose seeds give today's runs of the course's tests in Rust.
releases_with_same_runs() {
    local archive earlier
    for archive in tests/fixtures/stored/releases/*.tar.zst; do
        earlier=$(basename "$archive" .tar.zst)
        keeps_runs <(rust_baseline_of "$earlier") ci/baseline.json '^[0-9]X/' || continue
        [ "$earlier" = "$version" ] || echo "$earlier"
        # These two have no record, and the runs of 0.1.3.
        [ "$earlier" != 0.1.3 ] || printf '%s\n' 0.1.1 0.1.2
    done
}

# With a missing pair, `grade --resume` refuses valid runs. With a wrong one, it mixes the runs of two simulators.
check_same_runs() {
    local file=src/grade/scores/resume.rs expected listed
    expected=$(releases_with_same_runs | sort -V | sed "s/.*/(\"&\", \"$version\")/")
    listed=$(awk '/^const SAME_RUNS/ { inside = 1 } inside { print } inside && /\];$/ { exit }' $file)
    [ -n "$listed" ] || fail "$file has no SAME_RUNS: tell $0 where it is"
    listed=$(grep -oE '\("[0-9.]+", "[0-9.]+"\)' <<<"$listed" | sort -V) || true
    [ "$listed" = "$expected" ] || fail "SAME_RUNS in $file must be [$(paste -sd , <<<"$expected" | sed 's/),/), /g')]"
}

check_record
if [ "$version" = "$released" ]; then
    check_released_version
else
    check_new_version
fi
check_same_runs
