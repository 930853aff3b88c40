# Fails a push that adds a problem to this crate, or makes a figure worse. Its pull request shows the same result.
#
# A branch is compared with the commit at which it has left the default branch. That branch itself is compared with its last
# push. On your machine, this does the same:
#
#     raftlab test 2A 2B 2C 2D --with-x-tests -n 20 --against main
name: gate

on:
  push:
    branches: ["**"]

permissions:
  contents: read

env:
  # The folder of the crate. GitHub only finds this file in .github/workflows at the top of the repository.
  FOLDER: .
  PARTS: 2A 2B 2C 2D
  ITERATIONS: "20"
  # Only if Cargo.toml names a folder of your machine for raftlab: set its Git URL and its commit.
  RAFTLAB: ""
  RAFTLAB_COMMIT: ""

jobs:
  gate:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - name: Note the version of Rust
        id: rust
        run: |
          cd "$FOLDER"
          echo "version=$(rustc --version | cut -d ' ' -f 2)" >>"$GITHUB_OUTPUT"
      - uses: actions/cache/restore@v5
        id: cache
        with:
          key: raftlab-${{ runner.os }}-${{ steps.rust.outputs.version }}-${{ env.RAFTLAB_COMMIT }}-${{ hashFiles('**/Cargo.toml', '**/Cargo.lock') }}
          path: |
            ~/.cargo/git
            ~/.cargo/registry
            ${{ env.FOLDER }}/target
      - name: Build
        run: |
          cd "$FOLDER"
          if [ -n "$RAFTLAB" ]; then
            sed -i '/^raftlab *=/d' Cargo.toml
            cargo add raftlab --git "$RAFTLAB" --rev "$RAFTLAB_COMMIT"
          fi
          cargo build --release
      # The usual action saves nothing if the gate fails.
      - uses: actions/cache/save@v5
        if: steps.cache.outputs.cache-hit != 'true'
        with:
          key: ${{ steps.cache.outputs.cache-primary-key }}
          path: |
            ~/.cargo/git
            ~/.cargo/registry
            ${{ env.FOLDER }}/target
      # The crate's program has raftlab's commands, so raftlab needs no installation.
      - name: Compare with the earlier code
        env:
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
          cargo run --release -- test "${parts[@]}" --with-x-tests -n "$ITERATIONS" --against "$(git rev-parse --short "$base")" \
            --traces failed --out "$RUNNER_TEMP/campaign" --github
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: campaign
          path: ${{ runner.temp }}/campaign
