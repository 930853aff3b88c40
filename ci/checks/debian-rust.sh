#!/usr/bin/env bash
# Unpacks Debian's Rust compiler with the sources of its library, and prints the path of the compiler. It installs nothing.
# With it, cargo can build the library for a target that rustup cannot download.
#
# Usage: ci/checks/debian-rust.sh FOLDER
set -euo pipefail

[ $# -eq 1 ] || { echo "usage: $0 FOLDER" >&2; exit 2; }
mkdir -p "$1" && cd "$1"
compiler=$PWD/debian-rustc
if [ -x "$compiler" ]; then
    echo "$compiler"
    exit 0
fi
apt-get update -qq >&2
version=$(apt-cache show rustc-web | sed -n 's/^Version: \([0-9]*\.[0-9]*\.[0-9]*\).*/\1/p' | sort -V | tail -1)
llvm=$(apt-cache depends rustc-web libstd-rust-web-"${version%.*}" | sed -n 's/.*Depends: \(libllvm[0-9]*\)$/\1/p' | head -1)
apt-get download -qq rustc-web "libstd-rust-web-${version%.*}" libstd-rust-web-dev rust-web-src "$llvm" >&2
for package in *.deb; do
    dpkg-deb -x "$package" .
done
rm ./*.deb

printf '#!/bin/sh\nLD_LIBRARY_PATH=%s exec %s "$@"\n' "$PWD/usr/lib/x86_64-linux-gnu" "$PWD/usr/bin/rustc" > "$compiler"
chmod +x "$compiler"
echo "$compiler"
