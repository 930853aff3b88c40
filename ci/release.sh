#!/usr/bin/env bash
# Packs a built raftlab for one platform: an archive with its licences and shell completions, a Python wheel, and the
# checksum of each.
#
# Usage: ci/release.sh PROGRAM TARGET FOLDER
# PROGRAM is the built raftlab, which must run on this machine. TARGET is its Rust target. FOLDER receives the files.
set -euo pipefail

[ $# -eq 3 ] || { echo "usage: $0 PROGRAM TARGET FOLDER" >&2; exit 2; }
program=$1 target=$2
repository=$(cd "$(dirname "$0")/.." && pwd)
mkdir -p "$3"
folder=$(cd "$3" && pwd)

version=$("$program" -V | cut -d ' ' -f 2)
name=raftlab-$version-$target
packed=$(mktemp -d)
trap 'rm -rf "$packed"' EXIT

mkdir -p "$packed/$name/completions"
cp "$program" "$repository"/LICENSE-* "$repository/README.md" "$repository/CHANGELOG.md" "$packed/$name"
for shell in bash zsh fish; do
    "$program" completions "$shell" > "$packed/$name/completions/raftlab.$shell"
done

# `raftlab new` reads this file, so that crates do not depend on a folder of this machine.
"$program" new "$packed/sample" 2>/dev/null
grep '^raftlab = { git' "$packed/sample/Cargo.toml" >"$packed/$name/raftlab-$version.origin" ||
    echo "warning: users will have to name raftlab's repository in each new crate." \
        "To avoid that, build in a clone without changes, whose remote 'origin' has its commit." >&2

cd "$packed"
case $target in
*windows*) archive=$name.zip && python3 -m zipfile -c "$folder/$archive" "$name" ;;
*) archive=$name.tar.gz && tar -czf "$folder/$archive" "$name" ;;
esac
wheel=$(python3 "$repository/ci/releases/wheel.py" "$packed/$name/$(basename "$program")" "$version" "$target" "$folder")

cd "$folder"
for file in "$archive" "$wheel"; do
    # Not every system has sha256sum.
    python3 -c 'import hashlib, sys; print(hashlib.sha256(open(sys.argv[1], "rb").read()).hexdigest(), "", sys.argv[1])' \
        "$file" > "$file.sha256"
    echo "$folder/$file"
done
