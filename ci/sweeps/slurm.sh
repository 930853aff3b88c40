#!/usr/bin/env bash
# Plays a campaign and grades a class on a real Slurm, with the scripts in ci/engines. Both must give the results of one machine.
#
# Usage: ci/sweeps/slurm.sh PROGRAM [RUNS]
# PROGRAM is raftlab with the feature `grade`. RUNS is the number of runs of each test.
# Needs Go, git, root or sudo, and the packages slurmctld, slurmd, slurm-client, munge, iproute2 and jq.
#
# The cluster is one node with its own folders, network and processes. So it only listens on its own loopback interface, cannot
# reach another Slurm, and ends with this script.
set -euo pipefail

if [ "${1:-}" != --inside ]; then
    [ $# = 1 ] || [ $# = 2 ] || { echo "usage: $0 PROGRAM [RUNS]" >&2; exit 2; }
    root=()
    [ "$(id -u)" = 0 ] || root=(sudo --preserve-env)
    exec "${root[@]}" env "PATH=$PATH:/usr/sbin" unshare --net --uts --pid --mount-proc --kill-child "$0" --inside "$@"
fi

for program in git go ip jq munged sbatch slurmctld slurmd; do
    command -v $program >/dev/null || { echo "$program is not installed: the top of $0 names the packages" >&2; exit 1; }
done
# Only the first process of a new namespace may change the host's name and its network.
[ $$ = 1 ] || { echo "--inside is not for users" >&2; exit 2; }

repository=$(cd "$(dirname "$0")/../.." && pwd)
RAFTLAB=$(realpath "$2")
runs=${3:-6}
slices=3
work=$(mktemp -d)
cluster=$work/cluster

# The caller's settings for Slurm are those of another cluster.
unset "${!SBATCH_@}" "${!SLURM_@}" "${!SQUEUE_@}"
export RAFTLAB SLURM_CONF=$cluster/slurm.conf TMPDIR=$work/tmp
mkdir -p "$TMPDIR" "$cluster"/{state,spool}

finish() {
    code=$?
    if [ $code = 0 ]; then
        rm -rf "$work"
    else
        tail -n 20 "$work"/*/*.log >&2 || true
        echo "the check on Slurm has failed; its files are in $work" >&2
    fi
    exit $code
}
trap finish EXIT
# The first process of a namespace ignores signals that it does not handle.
trap 'exit 130' INT TERM

fail() {
    echo "$*" >&2
    exit 1
}

# Waits up to a number of seconds for a command to succeed.
await() {
    local deadline=$((SECONDS + $1))
    until "${@:2}"; do
        [ $SECONDS -lt $deadline ] || fail "$2 is still false after $1 s"
        sleep 1
    done
}

node_is_idle() { [ "$(sinfo --noheader --format=%T 2>/dev/null)" = idle ]; }
queue_is_empty() { queue=$(squeue --noheader) && [ -z "$queue" ]; }

start_cluster() {
    hostname localhost
    ip link set lo up
    # glibc resolves no name for Slurm while 127.0.0.1 is the only address.
    ip address add 127.0.0.2/8 dev lo

    cat >"$SLURM_CONF" <<CONF
ClusterName=raftlab
SlurmctldHost=localhost(127.0.0.1)
CommunicationParameters=NoCtldInAddrAny,NoInAddrAny
SlurmUser=root
# A task that is queued again waits until its credential has expired.
AuthInfo=socket=$cluster/munge.socket,cred_expire=20
StateSaveLocation=$cluster/state
SlurmdSpoolDir=$cluster/spool
SlurmctldPidFile=$cluster/slurmctld.pid
SlurmdPidFile=$cluster/slurmd.pid
MailProg=/bin/true
ProctrackType=proctrack/linuxproc
TaskPlugin=task/none
SelectType=select/cons_tres
SelectTypeParameters=CR_CPU
SlurmdParameters=config_overrides
JobCompType=jobcomp/filetxt
JobCompLoc=$cluster/jobs.log
NodeName=localhost NodeAddr=127.0.0.1 CPUs=2
PartitionName=all Nodes=localhost Default=YES
CONF
    (umask 077 && head -c 128 /dev/urandom >"$cluster/munge.key")
    # munged demands that all users can reach its socket.
    chmod 711 "$work" "$cluster"
    munged --foreground --key-file="$cluster/munge.key" --socket="$cluster/munge.socket" \
        --pid-file="$cluster/munge.pid" --seed-file="$cluster/munge.seed" 2>"$cluster/munged.log" &
    await 30 test -S "$cluster/munge.socket"
    slurmctld -D >"$cluster/slurmctld.log" 2>&1 &
    slurmd -D -N localhost >"$cluster/slurmd.log" 2>&1 &
    await 120 node_is_idle
}

# Submits slices to a folder, and waits for their merge. All slices must succeed, and the merge must have the given exit code.
submit() {
    local folder=$1 code=$2 array merge complete
    read -r _ _ array _ _ merge < <("$repository/ci/engines/slurm-submit.sh" "$folder" $slices "${@:3}" | tr -d ,)
    await 3600 queue_is_empty
    complete=$(grep -c " JobState=COMPLETED .* ArrayJobId=$array " "$cluster/jobs.log") || true
    [ "$complete" = $slices ] || fail "only $complete of $slices slices of $folder are complete"
    grep -qE "^JobId=$merge .* ExitCode=$code:0 *$" "$cluster/jobs.log" || fail "the merge of $folder has not ended with code $code"
}

# Runs raftlab without Slurm. It shares the cache that slurm.sbatch has chosen, which saves building the compiler again.
alone() { GOCACHE=${GOCACHE:-$TMPDIR/raftlab-0/go} RAFTLAB_CACHE=${RAFTLAB_CACHE:-$TMPDIR/raftlab-0} "$RAFTLAB" "$@" --quiet; }

# Copies the Raft of the reference in Go to a folder, and adds a known bug if one is named.
hand_in() {
    mkdir -p "$1/src"
    cp -R "$repository"/labs/go/src/{go.mod,raft} "$1/src"
    [ $# = 1 ] || git -C "$1" apply "$repository/labs/go/bugs/$2.patch"
}

# Prints the seed, the outcome and the digest of each run in some folders.
runs_in() {
    find "$@" -name results.jsonl -exec jq -c '[.part, .test, .iteration, .seed, .outcome, .digest]' {} + | sort
}

# Prints a summary in JSON. Each slice explains one of its own runs, so a line of code can come with the time and the values of
# another run than on one machine. Whether a problem is new depends on the commands before.
summary_in() { jq -c 'select(.type != "run") | del(.locations[]? | .at_us, .says) | del(.problems[]?.change)' "$1"; }

start_cluster
cd "$work"
hand_in class/ada
hand_in class/ben vote-not-saved
hand_in class/cyd
hand_in class/dan vote-not-saved
tests=(3A/initial-election 3B/basic-agree 3C/persist1)

echo "== a campaign with failures, of which one task is killed once"
cat >killed-once <<WRAPPER
#!/usr/bin/env bash
[ "\${SLURM_ARRAY_TASK_ID:-}:\${SLURM_RESTART_COUNT:-0}" != 2:0 ] || kill -KILL \$\$
exec $(printf %q "$RAFTLAB") "\$@"
WRAPPER
chmod +x killed-once
campaign=("${tests[@]}" -n "$runs" --traces failed)
# The tasks must find the solution in the current folder.
cd class/ben
RAFTLAB=$work/killed-once submit "$work/campaign" 1 "${campaign[@]}"
grep -q 'queued again' "$work/campaign/2.log" || fail "task 2 has not been queued again"
alone test "${campaign[@]}" --out "$work/campaign-alone" --message-format json >"$work/alone.jsonl" || [ $? = 1 ]
cd "$work"
[ "$(runs_in campaign | wc -l)" = $((runs * ${#tests[@]})) ] || fail "the slices have not played each run once"
diff <(runs_in campaign-alone) <(runs_in campaign) || fail "the slices have played other runs than one machine"
diff <(summary_in alone.jsonl) <(summary_in campaign/summary.jsonl) || fail "the summary is not that of one machine"

echo "== a class"
grading=(grade class "${tests[@]/#/--test=}" -n "$runs")
submit "$work/grading" 0 "${grading[@]}"
alone "${grading[@]}" --out grading-alone
[ "$(grep -c ,graded, grading/grades/grades.csv)" = 4 ] || fail "not all four hand-ins are graded"
diff <(runs_in grading-alone) <(runs_in grading/grades) || fail "the slices have graded other runs than one machine"
for file in grades.csv {ada,ben,cyd,dan}/feedback.md; do
    diff "grading-alone/$file" "grading/grades/$file" || fail "$file is not that of one machine"
done

echo "Slurm gives the results of one machine"
