# Fails a push or a pull request that adds a problem, or makes a figure worse. It works for a solution in Go, for a
# library's adapter, and for a crate in Rust.
#
# 1. Copy this file to .github/workflows, and set the values under `env`.
# 2. Save a baseline in FOLDER with the same tests and runs, and commit it. Repeat this to accept a change:
#
#        raftlab test 3A 3B 3C 3D -n 20 --save-baseline raft-baseline.json
name: gate

on:
  push:
  pull_request:

permissions:
  contents: read

env:
  # `go` or `rust`.
  WRITTEN_IN: go
  # The folder of the solution or the adapter.
  FOLDER: .
  # In Rust, and until the 2023 edition, Raft is 2A to 2D.
  PARTS: 3A 3B 3C 3D
  ITERATIONS: "20"
  # Only for Go. Use the versions that have saved the baseline: with others, a seed can give another run.
  RAFTLAB: https://github.com/OWNER/raftlab
  RAFTLAB_COMMIT: COMMIT
  GO: 1.27.3

jobs:
  gate:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - run: rustup toolchain install stable --profile minimal
      - uses: actions/setup-go@v7
        if: env.WRITTEN_IN == 'go'
        with:
          go-version: ${{ env.GO }}
          cache: false
      - uses: actions/cache/restore@v5
        if: env.WRITTEN_IN == 'go'
        id: cache
        with:
          key: raftlab-${{ runner.os }}-${{ env.RAFTLAB_COMMIT }}
          path: ~/raftlab
      - if: env.WRITTEN_IN == 'go' && steps.cache.outputs.cache-hit != 'true'
        run: cargo +stable install --locked --git "$RAFTLAB" --rev "$RAFTLAB_COMMIT" --features go --root ~/raftlab raftlab
      # The usual action saves nothing if the gate fails.
      - uses: actions/cache/save@v5
        if: env.WRITTEN_IN == 'go' && steps.cache.outputs.cache-hit != 'true'
        with:
          key: ${{ steps.cache.outputs.cache-primary-key }}
          path: ~/raftlab
      - name: Compare with the baseline
        run: |
          cd "$FOLDER"
          raftlab=(~/raftlab/bin/raftlab)
          if [ "$WRITTEN_IN" = rust ]; then
            raftlab=(cargo run --release --)
          fi
          read -ra parts <<<"$PARTS"
          "${raftlab[@]}" test "${parts[@]}" -n "$ITERATIONS" --baseline raft-baseline.json --allow-known \
            --traces failed --out "$RUNNER_TEMP/campaign" --github
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: campaign
          path: ${{ runner.temp }}/campaign
