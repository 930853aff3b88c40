# shellcheck shell=bash
# What ci/record.sh and ci/releases/version.sh both need to know about the record of a release, which is ci/releases/released.txt.

fail() {
    echo "$*" >&2
    exit 1
}

# Prints the rest of each line of the record that begins with a word.
recorded() { sed -n "s/^$1 //p" ci/releases/released.txt; }

# Prints the version of the sources in a folder.
version_in() { sed -n '/^version = /{s/.*"\(.*\)".*/\1/p;q;}' "$1/Cargo.toml"; }

# Prints the headings of the changelog, the newest first, without what follows the version.
headings() { sed -n 's/^## \([^ ,]*\).*/\1/p' CHANGELOG.md; }

# Prints the paths of the files that a release leaves behind.
pieces_of() { printf '%s\n' "tests/fixtures/stored/go-baselines/$1.json.zst" "tests/fixtures/stored/releases/$1.tar.zst"; }

# Prints one checksum for the names and contents of all files below a path.
checksum() { find "$1" -type f -exec cksum {} + | LC_ALL=C sort | cksum | cut -d ' ' -f 1; }
