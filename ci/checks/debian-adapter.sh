#!/usr/bin/env bash
# Copies an adapter in Go to a new folder, and lets it use Debian's package of its library instead of a download.
#
# Usage: ci/checks/debian-adapter.sh etcd|hashicorp FOLDER
set -euo pipefail

[ $# -eq 2 ] || { echo "usage: $0 etcd|hashicorp FOLDER" >&2; exit 2; }
sources=/usr/share/gocode/src
mkdir "$2"
cp -r "$(dirname "$0")/../../labs/libraries/$1"/* "$2"
cd "$2"

if [ "$1" = etcd ]; then
    # It has had three import paths.
    for library in go.etcd.io/raft/v3 go.etcd.io/etcd/raft/v3 go.etcd.io/etcd/raft; do
        [ -f "$sources/$library/raft.go" ] && break
    done
    [ -f "$sources/$library/raftpb/alias.go" ] || cp v3.6/version.go .
    rm -r v3.6
    sed -i "s|go.etcd.io/raft/v3|$library|" ./*.go raftlab.toml
    grep -q AsyncStorageWrites "$sources/$library/raft.go" || rm async.go
    # Version 3.4 can leave a joint configuration twice, and then panics.
    [ "$library" != go.etcd.io/etcd/raft ] || sed -i 's/, "joint-changes"//' raftlab.toml
else
    library=github.com/hashicorp/raft
    grep -q RequestPreVote "$sources/$library/raft.go" || rm prevote.go
fi

# Debian's packages have no consistent module graph. So all packages of one host become one module.
GO111MODULE=off GOPATH=${sources%/src} go list -deps -f '{{if not .Standard}}{{.ImportPath}}{{end}}' "$library" | while read -r package; do
    mkdir -p "_debian/$package"
    find "$sources/$package/" -maxdepth 1 -type f ! -name '*_test.go' ! -name go.mod -exec cp -t "_debian/$package" {} +
done
printf 'module adapter\n\ngo 1.22\n' >go.mod
for folder in _debian/*; do
    host=${folder#*/}
    printf 'module %s\n\ngo 1.21\n' "$host" >"$folder/go.mod"
    printf 'require %s v0.0.0\nreplace %s => ./%s\n' "$host" "$host" "$folder" >>go.mod
done
