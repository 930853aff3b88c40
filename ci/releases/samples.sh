#!/usr/bin/env bash
# Writes a sample of each kind of data that raftlab stores. ci/record.sh keeps those of each release, and the tests open them.
#
# Usage: ci/releases/samples.sh PROGRAM SOURCES FOLDER
# PROGRAM is raftlab with the feature `grade`, and SOURCES the folder from which it was built. FOLDER must be new. Needs Go and git.
set -euo pipefail

[ $# = 3 ] || { echo "usage: $0 PROGRAM SOURCES FOLDER" >&2; exit 2; }
raftlab=$(realpath "$1")
sources=$(realpath "$2")
mkdir "$3"
samples=$(realpath "$3")
work=$(realpath "$(mktemp -d)")
trap 'rm -rf "$work"' EXIT
cd "$work"

mkdir "$samples/labs"
cp "$sources/labs/2A.toml" "$samples/labs"
cp "$sources/ci/gradescope/lab.toml" "$samples/labs/gradescope-lab.toml"
cp "$sources/ci/gate.toml" "$samples"

"$raftlab" test 2A -n 2 --quiet --out passing --save-baseline baseline.json
for slice in 1 2; do
    "$raftlab" test 2A -n 2 --quiet --out slice$slice --partition slice:$slice/2
done
"$raftlab" check 2A/initial-election -n 3 --quiet --out check

for student in correct forgets-vote; do
    mkdir -p class/$student/src
    cp -R "$sources"/labs/go/src/{go.mod,raft} class/$student/src
done
git -C class/forgets-vote apply "$sources/labs/go/bugs/vote-not-saved.patch"
(cd class/forgets-vote && "$raftlab" test 3A/initial-election 3C/persist1 -n 1 --quiet --out "$work/failing") || [ $? = 1 ]
"$raftlab" grade class --test 3A/initial-election --test 3C/persist1 -n auto --deduct safety=10 --no-self-check --quiet --out grades
# The commands in these pages name folders of this machine.
sed -i "s|$work|/home/ta|g; s|$raftlab|raftlab|g" grades/*/grade.md

mv passing baseline.json slice1 slice2 check failing grades "$samples"
