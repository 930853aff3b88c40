#!/usr/bin/env bash
# Packs an autograder for Gradescope: its two scripts, the lab file, the secret, and the committed version of raftlab's
# sources.
#
#   ci/gradescope/make-zip.sh autograder.zip
#
# LAB       the lab file; the default is the one in this script's folder
# SKELETON  the course's repository, if students hand in single files in Go
# SECRET    the source of secret seeds; created if it does not exist. Keep it: with another secret, the same
#           submission gets other runs, and can get another grade
set -euo pipefail

if [ $# -ne 1 ]; then
    echo "usage: $0 FILE.zip" >&2
    exit 2
fi
here=$(cd "$(dirname "$0")" && pwd)

# On macOS, realpath refuses a file that does not exist yet.
absolute() { case $1 in /*) echo "$1" ;; *) echo "$PWD/$1" ;; esac; }

zip=$(absolute "$1")
lab=$(absolute "${LAB:-$here/lab.toml}")
secret=$(absolute "${SECRET:-$here/secret}")

skeleton=()
if [ -n "${SKELETON:-}" ]; then
    course=$(cd "$(absolute "$SKELETON")" && pwd)
    while IFS= read -r -d '' file; do
        file=${file#./}
        skeleton+=("--prefix=skeleton/${file%"${file##*/}"}" "--add-file=$course/$file")
    done < <(cd "$course" && find . -type f \( -name '*.go' -o -name go.mod -o -name go.sum \) -print0)
fi

if [ ! -f "$secret" ]; then
    (umask 077 && head -c 32 /dev/urandom | od -An -v -tx1 | tr -d ' \n' >"$secret")
    echo "created $secret: keep it, and do not show it to students" >&2
fi

cd "$(git -C "$here" rev-parse --show-toplevel)"
if [ -n "$(git status --porcelain)" ]; then
    echo "the archive does not contain uncommitted changes of raftlab" >&2
fi

# Gradescope knows these files by their names, at the root of the archive.
files=$(mktemp -d)
trap 'rm -r "$files"' EXIT
install -m 755 "$here/setup.sh" "$here/run_autograder" "$files/"
install -m 644 "$lab" "$files/lab.toml"
install -m 600 "$secret" "$files/secret"

# raftlab's sources have their own folder in the archive. Each --add-file uses the --prefix before it, and the last
# --prefix is for the committed files. The Bash of macOS takes an empty array for an unset variable.
git archive --format=zip --output="$zip" --prefix= --add-file="$files/setup.sh" \
    --add-file="$files/run_autograder" --add-file="$files/lab.toml" --add-file="$files/secret" \
    ${skeleton[@]+"${skeleton[@]}"} --prefix=raftlab/ HEAD
echo "$zip" >&2
