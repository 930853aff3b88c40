#!/usr/bin/env bash
# Waits for the Job with the slices, starts the Job that merges them, and shows its output. Fails if the merge does.
#
# Usage: ci/engines/kubernetes-merge.sh JOB
set -euo pipefail

[ $# -eq 1 ] || { echo "usage: $0 JOB" >&2; exit 2; }

# Prints Complete or Failed when a Job has ended. `kubectl wait` only waits for one of them, and for ever if the other comes.
ending() {
    while conditions=$(kubectl get job "$1" --output 'jsonpath={.status.conditions[?(@.status=="True")].type}'); do
        grep -owE 'Complete|Failed' <<<"$conditions" && return
        sleep 10
    done
    return 1
}

slices=$(ending "$1")
[ "$slices" = Complete ] || echo "the Job $1 has failed; the merge names what is missing" >&2
kubectl patch job "$1-merge" --patch '{"spec": {"suspend": false}}' >&2
merge=$(ending "$1-merge")
kubectl logs "job/$1-merge"
[ "$merge" = Complete ]
