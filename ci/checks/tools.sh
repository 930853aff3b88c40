# shellcheck shell=bash
# Fetches what the checks need beside Rust and a C compiler, and adds it to the environment.
#
# Usage: source ci/checks/tools.sh
# Go, nextest, Playwright and Python's packages go to a cache folder. Missing programs come from the system's packages, if it has apt.

tools=${XDG_CACHE_HOME:-$HOME/.cache}/raftlab-tools
mkdir -p "$tools"

has() { command -v "$1" >/dev/null; }

# Reports that a check lacks a tool. In CI, that is a failure.
skip() {
    echo "skipped: $*" >&2
    [ -z "${CI:-}" ]
}

missing=()
for program in curl git jq npm parallel shellcheck unzip zstd; do
    has $program || missing+=("$program")
done
python3 -c 'import ensurepip' 2>/dev/null || missing+=(python3-venv)
[ -d /usr/share/gocode/src/go.etcd.io/etcd ] || missing+=(golang-etcd-server-dev)
[ -d /usr/share/gocode/src/github.com/hashicorp/raft ] || missing+=(golang-github-hashicorp-raft-dev)
has rg || missing+=(ripgrep)
has script || missing+=(bsdutils)
has chromium || has chromium-browser || has google-chrome || has chrome || missing+=(chromium)
if [ ${#missing[@]} -gt 0 ]; then
    echo "installing ${missing[*]}"
    [ "$(id -u)" = 0 ] && root="env" || root=sudo
    { has apt-get && $root apt-get update -qq && $root apt-get install -y -qq --no-install-recommends ca-certificates "${missing[@]}"; } >/dev/null ||
        skip "the checks that need ${missing[*]}"
fi

{ cargo fmt --version && cargo clippy --version; } >/dev/null 2>&1 || rustup component add rustfmt clippy
WASM_RUSTC=$(ci/checks/wasm.sh "$tools/rust")

if [ ! -x "$tools/python/bin/ruff" ]; then
    { python3 -m venv "$tools/python" && "$tools/python/bin/pip" install --quiet 'jsonschema==4.*' 'mypy==1.*' 'ruff==0.14.*'; } ||
        skip "the checks that need Python"
fi
PATH=$tools/python/bin:$PATH

# The tests of the pages use the installed Chromium, so Playwright downloads no browser.
if [ ! -d "$tools/playwright/node_modules/playwright-core" ]; then
    npm install --silent --prefix "$tools/playwright" playwright-core@1.56 || skip "the tests that use pages"
fi
export NODE_PATH=$tools/playwright/node_modules

# This fails if nextest is missing, or older than .config/nextest.toml demands. Cargo needs minutes to compile it.
PATH=$tools/nextest/bin:$PATH
if ! cargo nextest show-config version >/dev/null 2>&1; then
    { has micromamba && micromamba create --quiet --yes --prefix "$tools/nextest" --channel conda-forge cargo-nextest; } ||
        cargo install --locked --debug --root "$tools/nextest" cargo-nextest@0.9.143
fi

# The newest version that raftlab supports.
PATH=$(ci/go.sh 1.27 "$tools")/bin:$PATH
export PATH WASM_RUSTC
# Go's compiler and linker are faster if they collect garbage less often.
export GOGC=400
