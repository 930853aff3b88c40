#!/usr/bin/env bash
# Builds raftlab for other platforms on Debian for x86-64, and runs ci/checks/smoke.sh there: natively, under qemu, or under Wine.
# For macOS, it only checks that raftlab compiles. .github/workflows/ci.yml runs the smoke test on a Mac.
#
# Usage: ci/sweeps/platforms.sh [musl] [arm] [windows] [macos]
# Needs the packages python3-pip, musl-tools, qemu-user, gcc-aarch64-linux-gnu, libc6-dev-arm64-cross, wine, wine64 and
# gcc-mingw-w64-x86-64.
set -euo pipefail
cd "$(dirname "$0")/../.."

[ $# -gt 0 ] || set -- musl arm windows macos
tools=${XDG_CACHE_HOME:-$HOME/.cache}/raftlab-tools
version=$(sed -n 's/^go\([0-9.]*\) .*/\1/p' ci/checks/digests.txt)
PATH=$(ci/go.sh "$version" "$tools")/bin:$PATH
export CARGO_TARGET_DIR=${CARGO_TARGET_DIR:-target}/platforms CARGO_INCREMENTAL=0

# Runs cargo for a target, with the arguments that follow it.
cargo_for() {
    if timeout 300 rustup target add "$1" 2>/dev/null; then
        cargo "${@:2}" --locked --target "$1"
    else
        RUSTC_BOOTSTRAP=1 RUSTC=$(ci/checks/debian-rust.sh "$tools/rust") cargo "${@:2}" --locked --target "$1" -Zbuild-std
    fi
}

build() { cargo_for "$1" build --features go; }

musl() {
    # Only rustup's target comes with the files for a static program.
    export CARGO_TARGET_X86_64_UNKNOWN_LINUX_MUSL_LINKER=musl-gcc CC_x86_64_unknown_linux_musl=musl-gcc
    mkdir -p "$tools/musl"
    ln -sf "$(gcc -print-file-name=libgcc_eh.a)" "$tools/musl/libunwind.a"
    # gcc's unwinder calls this function of glibc, and does without it if it fails. The allocator needs gcc's function for counting bits.
    echo 'int _dl_find_object(void *address, void *result) { return -1; }' |
        gcc -r -o "$tools/musl/stub.o" -u __popcountdi2 -x c - -lgcc
    # The library of rustup's target has that function, too.
    objcopy --weaken "$tools/musl/stub.o"
    export CARGO_TARGET_X86_64_UNKNOWN_LINUX_MUSL_RUSTFLAGS="-Clink-self-contained=no -Crelocation-model=static -L$tools/musl -Clink-arg=$tools/musl/stub.o"
    build x86_64-unknown-linux-musl
    ci/checks/smoke.sh "$CARGO_TARGET_DIR/x86_64-unknown-linux-musl/debug/raftlab"
}

arm() {
    export CARGO_TARGET_AARCH64_UNKNOWN_LINUX_GNU_LINKER=aarch64-linux-gnu-gcc
    build aarch64-unknown-linux-gnu
    # qemu takes too long to reserve the large pool of instances. With this limit, raftlab does without it.
    (ulimit -v 16000000 && ci/checks/smoke.sh qemu-aarch64 -L /usr/aarch64-linux-gnu "$CARGO_TARGET_DIR/aarch64-unknown-linux-gnu/debug/raftlab")
}

# Builds the pinned Go for Windows in a folder. Package registries often lack its version for that system.
windows_go() {
    [ ! -f "$1/bin/go.exe" ] || return 0
    mkdir -p "$1/bin" "$1/pkg/tool/windows_amd64"
    root=$(go env GOROOT)
    cp -RL "$root"/{VERSION,go.env,lib,src} "$1"
    cp -RL "$root/pkg/include" "$1/pkg"
    # Wine 8 lacks the call with which Go deletes files. This switch of Go's own tests selects the call for older systems.
    echo 'package windows; func init() { TestDeleteatFallback = true }' >"$1/wine.go"
    printf '{"Replace": {"%s": "%s"}}' "$root/src/internal/syscall/windows/wine.go" "$1/wine.go" >"$1/overlay.json"
    GOOS=windows go build -overlay "$1/overlay.json" -o "$1/pkg/tool/windows_amd64" cmd/{asm,compile,link,vet}
    GOOS=windows go build -overlay "$1/overlay.json" -o "$1/bin" cmd/go
}

windows() {
    build x86_64-pc-windows-gnu
    export WINEPREFIX=$tools/wine WINEDEBUG=-all WINEPATH=Z:$tools/wine-go-$version/bin
    windows_go "$tools/wine-go-$version"
    wineboot --init
    # Wine 8 lacks the library from which Rust and Go get random numbers.
    x86_64-w64-mingw32-gcc -x c -shared -o "$WINEPREFIX/drive_c/windows/system32/bcryptprimitives.dll" - -ladvapi32 <<'C'
unsigned char SystemFunction036(void *buffer, unsigned long size);
__declspec(dllexport) int ProcessPrng(void *buffer, unsigned long long size) { return SystemFunction036(buffer, size); }
C
    ci/checks/smoke.sh wine "$CARGO_TARGET_DIR/x86_64-pc-windows-gnu/debug/raftlab.exe"
}

# Linking would need Apple's SDK. Zig has the headers that the libraries in C need.
macos() {
    zig=$tools/zig-0.17.1
    [ -x "$zig/ziglang/zig" ] || python3 -m pip install --quiet --upgrade --target "$zig" "ziglang==${zig##*-}"
    # Zig has its own names for targets, and the crate cc passes that of clang.
    cat >"$zig/cc" <<'SH'
#!/bin/sh
for argument; do
    shift
    case $argument in --target=*) ;; *) set -- "$@" "$argument" ;; esac
done
exec "$(dirname "$0")/ziglang/zig" cc -target aarch64-macos "$@"
SH
    chmod +x "$zig/cc"
    export CC_aarch64_apple_darwin=$zig/cc AR_aarch64_apple_darwin="$zig/ziglang/zig ar"
    cargo_for aarch64-apple-darwin check --features grade
}

for platform; do
    case $platform in
        musl) musl ;;
        arm) arm ;;
        windows) windows ;;
        macos) macos ;;
        *) echo "usage: $0 [musl] [arm] [windows] [macos]" >&2; exit 2 ;;
    esac
done
