#!/usr/bin/env bash
# What takes too long for CI.
#
#   ci/sweeps/run.sh                      all stages
#   ci/sweeps/run.sh --list               prints the stages; .github/workflows/night.yml has a job for each
#   ci/sweeps/run.sh slow                 ci/check.sh --slow
#   ci/sweeps/run.sh bugs                 all known bugs in Rust
#   ci/sweeps/run.sh go                   all tests of both references in Go, all their known bugs with all habits, and the fairness of grades over those
#   ci/sweeps/run.sh libraries            the adapters in Rust, with each run played twice
#   ci/sweeps/run.sh platforms            ci/sweeps/platforms.sh
#   ci/sweeps/run.sh fuzz                 ci/sweeps/fuzz.sh
#   ci/sweeps/run.sh slurm                ci/sweeps/slurm.sh
#   ci/sweeps/run.sh semver               compares the public interface with that of the last release
#   ci/sweeps/run.sh seeds                every test 2000 times, with the reference and new seeds
#   ci/sweeps/run.sh 2C -n 20000          the same with any other arguments of `raftlab test`
#
# A run of the reference that fails shows a bug in it or in raftlab, so the script adds its seed to tests/pinned.toml. `cargo test`
# then plays it, too.
#
# Needs jq. RAFTLAB is the program; by default, the script builds it. PINNED is the file for seeds. NIGHT is the
# campaign's folder, which contains a trace of every failure.
set -euo pipefail
cd "$(dirname "$0")/../.."

stages=(slow bugs go libraries platforms fuzz slurm semver seeds)

case "$*" in
    --list)
        printf '%s\n' "${stages[@]}"
        exit 0
        ;;
    "")
        failed=()
        for stage in "${stages[@]}"; do
            ci/sweeps/run.sh "$stage" || failed+=("$stage")
        done
        [ ${#failed[@]} = 0 ] || { echo "these stages have failed: ${failed[*]}" >&2; exit 1; }
        exit 0
        ;;
    slow) exec ci/check.sh --slow ;;
    platforms | fuzz) exec "ci/sweeps/$1.sh" ;;
    libraries)
        # With changes of membership, the libraries have known findings; see their README.md.
        play=(test 2A 2B 2C 2D 2X L/swarm-1 L/transfers L/swarm-reads L/changes -n 50 --check-determinism --traces none)
        cargo run --release --manifest-path labs/libraries/raft-rs/Cargo.toml -- "${play[@]}"
        # openraft is known to break this rule; see its README.md.
        cargo run --release --manifest-path labs/libraries/openraft/Cargo.toml -- "${play[@]}" --rules all,-durable-acknowledgements
        exit 0
        ;;
    semver)
        command -v cargo-semver-checks >/dev/null || cargo install --locked cargo-semver-checks
        source ci/releases/records.sh
        # Otherwise, the numbers of the versions would decide which changes are allowed.
        compare=(cargo semver-checks --baseline-rev "$(recorded commit)" --release-type minor)
        "${compare[@]}" --all-features
        # This also notices an item that has moved behind a feature.
        exec "${compare[@]}" --only-explicit-features --features harness-docs
        ;;
esac

if [ -z "${RAFTLAB:-}" ]; then
    cargo build --locked --release --features grade
    RAFTLAB=$(cargo metadata --format-version 1 --no-deps | jq -r .target_directory)/release/raftlab
fi

case "$*" in
    bugs) exec "$RAFTLAB" bugs ;;
    go)
        source ci/checks/tools.sh
        "$RAFTLAB" test all -n 5 --traces failed --go labs/go
        "$RAFTLAB" test all -n 5 --traces failed --go labs/go2026
        DESIGNS=0..200 TEST_WHOLE_GALLERY=1 exec cargo test --locked --features grade --test golang --test grade -- planted_bugs habits:: designs:: fairness::
        ;;
    slurm)
        source ci/checks/tools.sh
        exec ci/sweeps/slurm.sh "$RAFTLAB"
        ;;
    seeds) set -- all -n 2000 ;;
esac

pinned=${PINNED:-tests/pinned.toml}
night=${NIGHT:-raftlab-runs/night-$(date +%Y%m%d-%H%M%S)}

# Maximum number of new seeds. If there are more failures, most have the same cause.
code=0
"$RAFTLAB" test "$@" --seed random --traces failed --max-fail 20 --out "$night" || code=$?
[ -f "$night/results.jsonl" ] || exit "$code"

# This also works after an interruption. The description is the rule or check, until somebody finds out more. Quoted
# strings in JSON are also valid in TOML.
jq -r 'select(.failure) | [.part + "/" + .test, .seed, "found at night: " + .failure.rule]
    | map(@json) | join("\t")' "$night/results.jsonl" |
    while IFS=$'\t' read -r test seed what; do
        grep -qF "seed = $seed" "$pinned" && continue
        printf '\n[[run]]\ntest = %s\nseed = %s\nwhat = %s\n' "$test" "$seed" "$what" >>"$pinned"
        echo "pinned $test $seed, $what"
    done
exit "$code"
