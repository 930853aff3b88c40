#!/usr/bin/env python3
"""Measures how often requests overtake each other, and how often a command is applied before its caller goes on after Start.

It puts the reference of labs/go into a copy of the course's code of 2024, and runs TestSpeed4B: 1,000 operations of one client on a reliable
network. The reference is changed to send a request for each command, to call Start without its lock, and to print both events.

`go test` runs alone, and then beside two busy processes for each core. Give it an otherwise idle machine.
"""

import argparse
import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from compare import program_path

REFERENCE = Path(__file__).resolve().parent.parent / "labs/go/src"
COURSE_FILES = ["config.go", "test_test.go", "persister.go"]
EVENTS = ["OVERTAKEN", "MISSED"]

OVERTAKEN = """if len(args.Entries) > 0 && rf.log.lastTerm() == args.Term && args.PrevLogIndex+len(args.Entries) < rf.log.lastIndex() {
println("OVERTAKEN")
}
"""
START = "index, term, isLeader := r.rf.Start(command)\n"
MISSED = """r.mu.Lock()
if isLeader && r.applied >= index {
println("MISSED")
isLeader = false
}
"""
# Each has a file, its old text and the new one.
EDITS = [
    ("raft/raft.go", "rf.replicate(peer)", "if peer != rf.me { rf.send(peer) }"),
    ("raft/replication.go", "reply.Success = args", OVERTAKEN + "reply.Success = args"),
    ("replica/replica.go", "type Replica struct {", "type Replica struct {\napplied int"),
    ("replica/replica.go", "r.mu.Lock()\n\t" + START, START + MISSED),
    ("replica/replica.go", "waiter, ok :=", "r.applied = index\nwaiter, ok :="),
]


def prepare(course: Path, folder: Path) -> None:
    for package in ["labgob", "labrpc", "models", "porcupine"]:
        shutil.copytree(course / package, folder / package)
    for package in ["raft", "replica", "kvraft"]:
        shutil.copytree(REFERENCE / package, folder / package)
        for name in COURSE_FILES:
            if (course / package / name).exists():
                shutil.copy(course / package / name, folder / package)
    shutil.copy(REFERENCE / "go.mod", folder)
    for name, old, new in EDITS:
        text = (folder / name).read_text()
        if text.count(old) != 1:
            sys.exit(f"{name} of the reference has changed; correct EDITS")
        (folder / name).write_text(text.replace(old, new))


def output(command: list[str], folder: Path) -> str:
    ended = subprocess.run(command, cwd=folder, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    if ended.returncode != 0:
        sys.exit(ended.stdout)
    return ended.stdout


def report(name: str, runs: list[str]) -> None:
    for event in EVENTS:
        counts = [run.count(event) for run in runs]
        affected = sum(count > 0 for count in counts)
        print(f"{name:8} {event.lower():10} {sum(counts) / len(runs):7.2f} for each 1,000 operations, in {affected} of {len(runs)} runs", flush=True)


def measure_go_test(folder: Path, runs: int) -> None:
    output(["go", "test", "-c", "-vet=off", "./kvraft"], folder)
    for name, processes in [("idle", 0), ("busy", 2 * (os.cpu_count() or 1))]:
        busy = [subprocess.Popen([sys.executable, "-c", "while True: pass"]) for _ in range(processes)]
        try:
            report(name, [output(["./kvraft.test", "-test.run", "TestSpeed4B"], folder) for _ in range(runs)])
        finally:
            for process in busy:
                process.kill()
                process.wait()


def measure_raftlab(program: str, folder: Path, runs: int) -> None:
    output([program, "test", "kv-snapshot-speed", "-n", str(runs), "--rules", "none", "--plain-traces", "--out", "runs"], folder)
    report("raftlab", [trace.read_text() for trace in folder.glob("runs/*/*.log")])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("course", type=Path, help="the folder src of the course's labs of 2024")
    parser.add_argument("--raftlab", type=program_path, help="measure this program instead of `go test`")
    parser.add_argument("--runs", type=int, default=30)
    args = parser.parse_args()
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        prepare(args.course, folder)
        if args.raftlab:
            measure_raftlab(args.raftlab, folder, args.runs)
        else:
            measure_go_test(folder, args.runs)


if __name__ == "__main__":
    main()
