# Compares the public interface with that of the last release. This builds both, which takes too long for every push.
name: semver

on:
  schedule:
    - cron: "17 3 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  semver:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with:
          # The last release is an earlier commit.
          fetch-depth: 0
      - run: rustup toolchain install stable --profile minimal
      - run: ci/night.sh semver
