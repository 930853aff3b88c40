# Runs the sweeps, with one job for each stage of ci/sweeps/run.sh.
name: sweeps

on:
  schedule:
    - cron: "17 3 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  stage:
    strategy:
      fail-fast: false
      matrix:
        stage: [tests, bugs, go, libraries, platforms, fuzz, slurm, seeds]
        include:
          - stage: platforms
            packages: musl-tools qemu-user gcc-aarch64-linux-gnu libc6-dev-arm64-cross wine wine64 gcc-mingw-w64-x86-64
          - stage: slurm
            packages: slurmctld slurmd slurm-client munge iproute2
    name: ${{ matrix.stage }}
    runs-on: ubuntu-latest
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v7
      - run: rustup toolchain install stable --profile minimal --component rustfmt --component clippy --target wasm32-unknown-unknown
      - if: matrix.packages
        run: sudo apt-get update && sudo apt-get install -y --no-install-recommends ${{ matrix.packages }}
      - run: ci/sweeps/run.sh ${{ matrix.stage }}
      # The seeds and the fuzzers' inputs are random, so the next night would not find them again.
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: ${{ matrix.stage }}
          path: |
            tests/fixtures/pinned.toml
            raftlab-runs
            target/fuzz/*-crash-*
            target/fuzz/*-oom-*
            target/fuzz/*-timeout-*
