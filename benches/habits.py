#!/usr/bin/env python3
"""Measures what some ordinary habits of solutions in Go cost, as the ratio of a run with the habit to one without.

Each habit is an edit of the reference. The exit code is 1 if a ratio exceeds its limit. Use a release build, on an idle machine.
"""

import argparse
import json
import os
import resource
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import NamedTuple

LABS = Path(__file__).resolve().parent.parent / "labs"

LONG_LOG = """part = "4B"
title = "A long log"
time_limit_s = 600
latency_us = [50, 500]

[[test]]
name = "long-log"
title = "no snapshots"
points = 0
scenario = "kvraft1-speed"
servers = 3
network = "reliable"
parameters = { operations = 1500, max_raft_state = 0 }
"""

FOLLOW_POINTERS = """DoOp(request any) any {
	switch args := request.(type) {
	case *rpc.GetArgs:
		request = *args
	case *rpc.PutArgs:
		request = *args
	}"""

# Only the slow machine makes a handler this late, so only its run has the race.
RACE_AFTER_STALLS = """reply *rpc.PutReply) {
	began := time.Now()
	kv.mu.Lock()
	kv.mu.Unlock()
	kv.mu.Lock()
	if time.Since(began) > 50*time.Microsecond {
		if kv.late++; kv.late == 3 {
			go func() { kv.notes++ }()
			go func() { kv.notes++ }()
		}
	}
	kv.mu.Unlock()"""


class Edit(NamedTuple):
    file: str
    old: str
    new: str


class Side(NamedTuple):
    edits: list[Edit]
    arguments: str


class Habit(NamedTuple):
    name: str
    solution: str
    without: Side
    with_habit: Side
    limit: float


SERVER = "kvraft1/server.go"
RSM = "kvraft1/rsm/rsm.go"
POINTERS = [Edit(SERVER, "Submit(*args)", "Submit(args)"), Edit(SERVER, "DoOp(request any) any {", FOLLOW_POINTERS)]
SLICES = [Edit(RSM, "type Op struct {", "type Op struct {\n\tPath []int"), Edit(RSM, "Op{rand.", "Op{[]int{1}, rand.")]
MAPS = [
    Edit(RSM, "type Op struct {", "type Op struct {\n\tTags map[string]int"),
    Edit(RSM, "Op{rand.", 'Op{map[string]int{"a": 1}, rand.'),
]
POLLS = [Edit("raft/election.go", "time.Sleep(left)", "time.Sleep(min(left, 30*time.Microsecond))")]
RACE = [
    Edit(SERVER, "import (", 'import (\n\t"sync"\n\t"time"\n'),
    Edit(SERVER, "keys store.Store", "keys store.Store\n\tmu sync.Mutex\n\tlate, notes int"),
    Edit(SERVER, "reply *rpc.PutReply) {", RACE_AFTER_STALLS),
]
LOG = "--lab ../long.toml --traces none"
SHARDS = "shards-join-leave --traces none"
HABITS = [
    Habit("pointers in commands", "go2026", Side([], LOG), Side(POINTERS, LOG), 1.6),
    Habit("slices in commands", "go2026", Side([], LOG), Side(SLICES, LOG), 1.6),
    Habit("maps in commands", "go2026", Side([], LOG), Side(MAPS, LOG), 2.0),
    Habit("sleeps of 30 µs", "go", Side([], SHARDS), Side(POLLS, SHARDS), 2.5),
    Habit("the trace of a slow run", "go2026", Side(RACE, "kv-speed --traces none"), Side(RACE, "kv-speed"), 1.25),
]


def cpu_of_children() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def measure(raftlab: Path, solution: str, side: Side) -> float:
    """Returns the CPU seconds of one run. Its own `cpu_us` would not show a hidden second play."""
    with tempfile.TemporaryDirectory() as scratch:
        sources = Path(scratch) / "src"
        shutil.copytree(LABS / solution / "src", sources)
        (sources.parent / "long.toml").write_text(LONG_LOG)
        for file, old, new in side.edits:
            text = (sources / file).read_text()
            if old not in text:
                sys.exit(f"{file} no longer says `{old}`")
            (sources / file).write_text(text.replace(old, new))

        def play(iterations: str) -> float:
            command = [str(raftlab), "test", *side.arguments.split(), *iterations.split(), "-j", "1", "--verdict-only"]
            before = cpu_of_children()
            ended = subprocess.run([*command, "--message-format", "json"], cwd=sources, capture_output=True, text=True)
            events = [json.loads(line) for line in ended.stdout.splitlines()]
            if not events or not all(event["checks_met"] for event in events if event["type"] == "run"):
                sys.exit(f"{' '.join(command)} has failed:\n{ended.stderr}")
            return cpu_of_children() - before

        # This slice has no run, so its time is that of loading the program. The first call compiles it.
        play("-n 1 --partition 2/2")
        loading = play("-n 1 --partition 2/2")
        return play("-n 1") - loading


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("raftlab", type=Path, metavar="RAFTLAB")
    raftlab = parser.parse_args().raftlab.resolve()
    os.environ["RAFTLAB_COMPILER"] = "winch"
    is_too_dear = False
    for habit in HABITS:
        without, with_habit = (measure(raftlab, habit.solution, side) for side in (habit.without, habit.with_habit))
        ratio = with_habit / without
        print(f"{habit.name}: {without:.1f} s without, {with_habit:.1f} s with; ratio {ratio:.2f}, limit {habit.limit}", flush=True)
        is_too_dear |= ratio > habit.limit
    sys.exit(int(is_too_dear))


if __name__ == "__main__":
    main()
