# Fails a push that adds a problem to a solution in Go, or makes a figure worse. Its pull request shows the same result.
#
# Copy this file to .github/workflows, and set the values under `env`.
#
# A branch is compared with the commit at which it has left the default branch. That branch itself is compared with its
# last push. On your machine, this does the same:
#
#     raftlab test 3A 3B 3C 3D --with-x-tests --against main
#
# For Rust, `raftlab new` writes a workflow: labs/skeleton/.github/workflows/gate.yml.
name: gate

on:
  push:
    branches: ["**"]

permissions:
  contents: read

env:
  # The folder of the solution or the adapter.
  FOLDER: .
  # Until the 2023 edition, Raft is 2A to 2D.
  PARTS: 3A 3B 3C 3D
  # The repository and the commit of raftlab, and any version of Go that it supports.
  RAFTLAB: https://github.com/OWNER/raftlab
  RAFTLAB_COMMIT: COMMIT
  GO: "1.27"

jobs:
  gate:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - run: rustup toolchain install stable --profile minimal
      - uses: actions/setup-go@v7
        id: go
        with:
          go-version: ${{ env.GO }}
          cache: false
      - uses: actions/cache/restore@v5
        id: cache
        with:
          key: raftlab-${{ runner.os }}-${{ env.RAFTLAB_COMMIT }}
          path: ~/raftlab
      - if: steps.cache.outputs.cache-hit != 'true'
        run: cargo +stable install --locked --git "$RAFTLAB" --rev "$RAFTLAB_COMMIT" --features go --root ~/raftlab raftlab
      # The usual action saves nothing if the gate fails.
      - uses: actions/cache/save@v5
        if: steps.cache.outputs.cache-hit != 'true'
        with:
          key: ${{ steps.cache.outputs.cache-primary-key }}
          path: ~/raftlab
      # raftlab prepares each version of Go for a minute, and keeps the result in Go's cache.
      - uses: actions/cache/restore@v5
        id: prepared
        with:
          key: raftlab-go-${{ runner.os }}-${{ env.RAFTLAB_COMMIT }}-${{ steps.go.outputs.go-version }}
          path: ~/.cache/go-build
      # The pushes to a branch are compared with the same commit, whose results are in raftlab's cache.
      - uses: actions/cache@v5
        with:
          key: raftlab-results-${{ github.sha }}
          restore-keys: raftlab-results-
          path: ~/.cache/raftlab
      - name: Compare with the earlier code
        id: gate
        env:
          RAFTLAB_CACHE_LIMIT: 200MiB
          BRANCH: ${{ github.event.repository.default_branch }}
          BEFORE: ${{ github.event.before }}
        run: |
          cd "$FOLDER"
          if [ "$GITHUB_REF_NAME" != "$BRANCH" ]; then
            base=$(git merge-base "origin/$BRANCH" HEAD)
          else
            # After the first push, or a forced one, the clone lacks the commit before it.
            base=$(git rev-parse -q --verify "$BEFORE^{commit}" || git rev-parse -q --verify HEAD~ || git rev-parse HEAD)
          fi
          read -ra parts <<<"$PARTS"
          ~/raftlab/bin/raftlab test "${parts[@]}" --with-x-tests --against "$(git rev-parse --short "$base")" \
            --traces failed --out "$RUNNER_TEMP/campaign" --github || code=$?
          if [ -f "$RUNNER_TEMP/campaign/campaign.json" ]; then
            echo "has_built=true" >>"$GITHUB_OUTPUT"
          fi
          exit "${code:-0}"
      - uses: actions/cache/save@v5
        if: always() && steps.gate.outputs.has_built == 'true' && steps.prepared.outputs.cache-hit != 'true'
        with:
          key: ${{ steps.prepared.outputs.cache-primary-key }}
          path: ~/.cache/go-build
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: campaign
          path: ${{ runner.temp }}/campaign
