#!/usr/bin/env bash
# Runs one test for nextest, and adds its times to $TEST_LOGS/times.tsv. nextest itself measures no CPU time.
#
# Usage: ci/checks/test-wrapper.sh required|optional COMMAND…
# After $DEADLINE, an optional test is only added to $TEST_LOGS/left-out.txt.
set -euo pipefail

name="$NEXTEST_BINARY_ID $NEXTEST_TEST_NAME"
if [ "$1" = optional ] && [ -n "${DEADLINE:-}" ] && [ "$(date +%s)" -ge "$DEADLINE" ]; then
    echo "$name" >>"$TEST_LOGS/left-out.txt"
    exit 0
fi

# Seconds in user mode, in the kernel, and on the clock. The test keeps the original stderr.
TIMEFORMAT=$'%U\t%S\t%R\t'$name
{ time "${@:2}" 2>&3 3>&-; } 3>&2 2>>"$TEST_LOGS/times.tsv"
