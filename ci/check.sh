#!/usr/bin/env bash
# Runs the checks that come after `cargo test`.
#
#   ci/check.sh           The unit tests with all features, and a dozen programs in Go. It fetches Go if that is missing, and needs no root.
#   ci/check.sh --full    Most other tests, the quick cases in tests/cases, and the lints. ci/checks/tools.sh fetches what they need.
#   ci/check.sh --slow    The slowest tests, all cases, the oldest Go, the lints of the adapters in Rust, and the build of the package.
#                         ci/sweeps/run.sh runs this.
set -euo pipefail
cd "$(dirname "$0")/.."

# Prints the next step, and the seconds since the start. This shows which steps have become slow.
step() { printf '\n== %s (%d s)\n' "$*" "$SECONDS"; }

target=${CARGO_TARGET_DIR:-target}
raftlab=$target/debug/raftlab
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# Tests share native code, which a full cache would drop.
export RAFTLAB_CACHE_LIMIT=16GiB

# The tests in tests/golang and tests/grade that belong to the first command.
first=(
    go_reference_passes
    services::reference_passes
    concurrency::race_is_reported_once_and_changes_neither_the_run_nor_the_course_verdict
    deadlock_is_reported_with_the_waiting_goroutines
    lines::cause_begins_with_the_wrong_statement_in_every_report
    go_class::course_tests_alone_can_decide
)

# The tests that belong to the last command. Each takes from ten seconds to minutes. Only these compile the crate of `raftlab new`,
# grade the hostile class in Rust, and follow the guides for students and teachers.
slowest=(
    a_server_may_pause_before_it_restores_its_state
    a_server_may_wait_for_the_controller_before_it_starts
    adapters::adapter_in_the_manual_passes
    adapters::hashicorp_passes_without_late_messages_and_stalls_in_its_own_code
    both_compilers_play_the_same_runs
    cached::cached_check_gives_the_report_of_a_fresh_one_whatever_has_changed
    concurrency::shrinking_names_the_stall_that_matters
    duties::check_of_a_part_gives_each_branch_an_occasion
    explained::wrong_result_leads_to_the_first_missing_link
    garbage_collection_takes_no_virtual_time
    going_back::check_ends_at_a_problem_that_is_still_there_and_confirms_its_fix_first
    going_back::fix_of_a_later_problem_is_named_although_the_check_ends_early
    going_back::mistake_is_not_fixed_if_only_its_symptom_is_gone
    going_back::problem_in_a_lab_that_no_longer_compiles_stays_open
    going_back::two_mistakes_with_one_rule_have_their_own_answers
    going_back::wrong_step_is_only_judged_by_runs_whose_steps_are_compared
    hangs::check_ends_a_hang_without_a_verdict_and_replay_repeats_that
    hangs::run_that_takes_far_longer_than_usual_is_put_off_and_still_gets_its_verdict
    hangs::test_goes_on_to_the_time_limit
    hundreds_of_goroutines_may_poll
    lab_may_require_servers_to_show_their_state
    library::one_process_tests_twenty_solutions
    manual::guide_for_students_can_be_followed
    planted_bugs_are_caught
    prints::failure_is_replayed_with_prints_and_searched_after_other_edits
    prints::replay_says_when_a_problem_is_gone
    rare_bugs::chained_faults_find_a_wrong_answer_and_a_lost_shard
    same_seed_gives_the_same_run_of_a_service
    server_may_work_for_seconds_while_it_saves
    servers_cannot_exchange_data_as_names_of_types
    servers_share_their_registered_types
    services::class_is_graded
    services::diagram_opens_at_the_failure
    services::mistake_in_the_raft_of_a_group_has_its_line
    services::planted_bugs_are_caught
    services::same_seed_gives_the_same_run
    several::three_bugs_are_reported_once_each_and_followed_through_a_fix
    solution_may_apply_while_it_holds_its_lock
    steps::report_names_the_first_wrong_step_or_the_missing_link
    toolchains::newer_go_fails_the_check_if_it_hides_races_or_maps
    toolchains::newer_go_is_checked_once
    unfinished::check_stops_at_the_part_that_is_not_written
    unfinished::missing_pieces_are_named_instead_of_correct_lines
    unfinished::storms_end_early_and_never_pass
    watch::terminal::bug_is_shown_and_its_repair_confirmed
    autograder::crate_is_found_in_a_subfolder
    changes::class_that_is_killed_twice_gets_the_same_files
    class::every_submission_is_graded
    class::hostile_submissions_do_not_affect_honest_grades
    class::hostile_submissions_get_the_expected_grades
    class::hostile_submissions_leave_no_files_or_processes
    class::huge_configurations_end_the_run
    class::runs_of_a_submission_share_a_time_quota
    class::unusual_files_are_ignored_and_huge_ones_rejected
    fairness::repairing_a_mistake_never_lowers_the_score
    go_slices::gnu_parallel_grades_a_class
    interrupted::full_disk_is_reported_with_the_file
    interrupted::interrupted_grading_can_be_resumed
    interrupted::killed_and_resumed_grading_gives_the_same_grades
    interrupted::only_changed_submissions_are_graded_again
    manual::guide_for_teachers_can_be_followed
    rules::secret_determines_the_secret_runs
    same_runs::graded_runs_equal_those_of_students
    campaigns::resume::killed_campaign_can_be_resumed
    directed::directed_tests_reach_their_situations
    libraries::raft_rs_passes_and_a_new_adapter_says_what_to_write
    student::each_part_passes_once_it_is_written
    student::new_crate_says_what_to_write_first
    student::solution_passes_and_its_readme_commands_work
    student::submission_for_an_earlier_release_passes
    variants::patient_clerk
    variants::pulls_shards
    variants::pushes_shards
    variants::stops_shards_early
    variants::waits_for_controller
)

# Test programs only print the time of each test with this variable. It names no crate, so no compiler is affected.
unstable=RUSTC_BOOTSTRAP=libtest

# Runs the programs of tests that come before `--`, with the arguments after it.
tests() {
    cargo test --locked --features grade --no-fail-fast --config "target.'cfg(all())'.runner = ['env', '$unstable']" \
        "$@" -Zunstable-options --report-time
}

# Runs tests/cases with these arguments. Its harness has no option for times.
cases() { cargo test --locked --features grade --test cases -- "$@"; }

# Fails unless the log of some tests has this many passes.
expect_passes() {
    [ "$(grep -c ' \.\.\. ok' "$1")" = "$2" ] || { echo "a test that $0 names does not exist" >&2; exit 1; }
}

# Runs a command with the settings of the tests that build crates, so that it can share their libraries.
like_tests() {
    env "$unstable" CARGO_PROFILE_RELEASE_OPT_LEVEL=1 CARGO_PROFILE_RELEASE_DEBUG=false CARGO_PROFILE_RELEASE_LTO=off "$@"
}

build() { cargo test --locked --features grade --no-run --quiet "$@"; }

# `cargo test` would build the examples as tests, and not as the programs that the tests start.
build_all() {
    build --test '*'
    cargo build --locked --features grade --quiet --examples
}

# The unit tests are a second compilation of the whole library. They are short, so optimising them costs more than it saves.
unit_tests=(--lib --config profile.dev.package.raftlab.opt-level=0)

quick() {
    step "Go, and the programs of the tests"
    build --test golang --test grade &
    command -v go >/dev/null || PATH=$(ci/go.sh 1.27 "${XDG_CACHE_HOME:-$HOME/.cache}/raftlab-tools")/bin:$PATH
    wait $!

    step "solutions in Go"
    # Much of this build uses one core. The tests need the lock of cargo's folder for a moment.
    { sleep 5; build "${unit_tests[@]}"; } &
    tests --test golang --test grade -- --exact "${first[@]}" | tee "$work/go"
    expect_passes "$work/go" ${#first[@]}
    wait $!

    step "unit tests with all features"
    tests "${unit_tests[@]}" -- --include-ignored
}

# The lints, the documentation and the package have the same features, so that they share the libraries.
inspect() {
    step "format"
    cargo fmt --all -- --check
    cargo fmt --manifest-path tests/fuzz/Cargo.toml -- --check
    rustfmt --edition 2024 --check labs/libraries/*/src/main.rs labs/libraries/empty/main.rs

    step "lints"
    cargo clippy --locked --workspace --all-targets --all-features -- -D warnings
    ci/checks/lint.sh

    step "documentation"
    RUSTDOCFLAGS="-D warnings" cargo doc --locked --workspace --all-features --no-deps --quiet
}

# Runs each test with the reference so many times. The baseline has the first 20 runs of each.
main_job() {
    step "the main job, shortened"
    "$raftlab" test all --iterations "$1" --traces failed --out "$work/all"

    # The reference must not get worse. If that is intended, or if seeds play other runs, commit a new baseline:
    # raftlab test all --iterations 20 --save-baseline ci/baseline.json
    step "the reference is not worse than its baseline"
    "$raftlab" compare ci/baseline.json "$work/all" --message-format json >"$work/comparison"
    jq -es 'any(.type == "comparison" and .identical == .pairs)' "$work/comparison" >/dev/null ||
        { echo "seeds give other runs: save a new ci/baseline.json" >&2; exit 1; }
}

slow() {
    step "the slowest tests"
    source ci/checks/tools.sh
    tests --test golang --test grade --test suite -- --include-ignored --exact "${slowest[@]}" | tee "$work/slow"
    expect_passes "$work/slow" ${#slowest[@]}

    step "the oldest Go"
    tests --test golang -- --exact toolchains::busy_waiting_and_files_work_with_every_toolchain | tee "$work/oldest"
    expect_passes "$work/oldest" 1

    step "all cases"
    cases --include-ignored

    main_job 20

    # Each adapter has other libraries, so Rust checks raftlab once more for each.
    step "lints of the adapters"
    for manifest in labs/libraries/*/Cargo.toml; do
        like_tests cargo clippy --release --manifest-path "$manifest" --target-dir "$target/tmp/grade/target" -- -D warnings
    done

    # Checks what a user of the package gets. An old folder could contain a file that the package lacks.
    # With the times in the archive, which are always the same, cargo would not notice changes.
    step "the package is complete"
    rm -rf "$target/package"
    cargo package --locked --allow-dirty --no-verify
    tar -xzmf "$target"/package/raftlab-*.crate -C "$target/package"
    cargo check --locked --all-features --lib --bins --examples --target-dir "$target" \
        --manifest-path "$target"/package/raftlab-*/Cargo.toml
}

full() {
    # Two things run at a time where one alone would leave a core idle: downloads, and compilers of a single crate.
    step "tools, and the programs of the tests"
    build_all &
    source ci/checks/tools.sh
    wait $!

    step "tests"
    failed=0
    skipped=(--exact "${first[@]/#/--skip=}" "${slowest[@]/#/--skip=}")
    # The lints often use one core, so they run beside the longest program of tests.
    # The tests need the lock of cargo's folder for a moment. Those that start later may have to wait for the lints.
    { sleep 5; inspect; } >"$work/inspection" 2>&1 &
    inspection=$!
    # Each version of Go needs its own compiler and library, which take minutes to build.
    TEST_GOROOTS=$newest tests --test golang -- "${skipped[@]}" || failed=1
    step "grading, scripts, and the slow tests of the suite"
    tests --test grade --test scripts -- "${skipped[@]}" || failed=1
    tests --test suite -- --ignored "${skipped[@]}" || failed=1
    # A job of its own ends at its first error, and lets the cases finish.
    commands >"$work/commands" 2>&1 &
    # The cases come last, because they are short and keep all cores busy until the end.
    step "cases"
    mapfile -t slow_cases < <(grep -v '^#' ci/slow-cases.txt)
    cases --exact "${slow_cases[@]/#/--skip=}" || failed=1
    wait $! || failed=1
    wait $inspection || failed=1
    cat "$work/commands" "$work/inspection"
    [ $failed = 0 ] || { echo "a test or a check has failed; see above" >&2; exit 1; }
}

# Runs the built programs as a user would.
commands() {
    main_job 5
    "$target/debug/examples/reference" test 2A --iterations 5 --traces none

    # The same seeds give the same runs, with any number of workers.
    step "one worker and two give the same digest"
    digest() { "$raftlab" test all --iterations 2 --traces none --verdict-only --jobs "$1" 2>&1 | grep -o 'digest.*'; }
    one=$(digest 1)
    two=$(digest 2)
    [ "$one" = "$two" ] || { echo "one worker: $one, two: $two"; exit 1; }

    step "the digests that releases compare are up to date"
    XDG_CACHE_HOME=$(realpath "$target")/tmp/go ci/checks/smoke.sh --any-go "$raftlab"

    step "other runs than those of the last release have another version"
    ci/releases/version.sh
}

case "$*" in
    "") quick ;;
    --full) full ;;
    --slow) slow ;;
    *) echo "usage: $0 [--full | --slow]" >&2; exit 2 ;;
esac
step "everything is green"
