#!/usr/bin/env python3
"""Compares the time and the memory of two programs, usually two builds of raftlab. Linux only.

Both run at the same time on the same core, so a machine whose speed varies slows them down alike. Each gets a new folder and an
empty cache of raftlab. Run both once before, so that Go is set up. The exit code is 1 if the same command gives different digests,
or if NEW needs more than --limit times the CPU time of OLD.

examples:
  compare.py OLD NEW
  compare.py OLD NEW --folder labs/go2026 --command 'check 3C -j 1'
  compare.py OLD NEW --folder labs/go --command 'check 3C -j 1' --setup '$PROGRAM check 3C; sed -i 1G src/raft/raft.go'
  compare.py NEW NEW --folder labs/go --command 'test 3C -n 2 -j 1' --old-command 'test 3C -n 2 -j 1 --rules all,-data-race'
  compare.py go NEW --folder MY/src --old-command 'test ./raft -run 3C' --command 'test 3C -n 1' --in-turn
  compare.py OLD NEW --folder labs/go --command 'test --until-failure -j 1' --setup 'git apply bugs/votes-twice.patch'
  compare.py OLD NEW --folder labs/go --command 'watch 3A' --when passed 'git apply bugs/votes-twice.patch' --until ' replay ' --in-turn
"""

import argparse
import ctypes
import os
import re
import shlex
import shutil
import signal
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterable
from concurrent.futures import ProcessPoolExecutor
from pathlib import Path
from typing import NamedTuple

PR_SET_CHILD_SUBREAPER = 36


class Measurement(NamedTuple):
    cpu_seconds: float
    wall_seconds: float
    largest_mebibytes: float
    exit_code: int
    digests: list[str]

    def __str__(self) -> str:
        return f"{self.cpu_seconds:.1f} s CPU, {self.wall_seconds:.1f} s wall, {self.largest_mebibytes:.0f} MiB"


def wait_for(lines: Iterable[str], text: str) -> None:
    if not any(text in line for line in lines):
        sys.exit(f"the command has ended without printing `{text}`")


def wait_for_all(main: int) -> tuple[float, float, int]:
    """Returns the CPU seconds of all descendants, the MiB of the largest, and the exit code of `main`."""
    seconds, kibibytes, exit_code = 0.0, 0, 0
    while True:
        try:
            pid, status, usage = os.wait4(-1, 0)
        except ChildProcessError:
            return seconds, kibibytes / 1024, exit_code
        seconds += usage.ru_utime + usage.ru_stime
        kibibytes = max(kibibytes, usage.ru_maxrss)
        if pid == main:
            exit_code = os.waitstatus_to_exitcode(status)


def measure(program: str, arguments: str, args: argparse.Namespace) -> Measurement:
    """Runs one side. It needs a process of its own, because it counts all children."""
    # The tester of 2026 kills its servers without waiting for them. This way, their time still arrives here.
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    with tempfile.TemporaryDirectory() as scratch:
        folder = Path(scratch) / "work"
        if args.folder:
            shutil.copytree(args.folder, folder, symlinks=True, ignore=shutil.ignore_patterns("*raftlab-runs", "target"))
        folder.mkdir(exist_ok=True)
        os.environ.update(PROGRAM=program, RAFTLAB_CACHE=f"{scratch}/cache")
        subprocess.run(args.setup, shell=True, cwd=folder, check=True)

        command = [program, *shlex.split(arguments)]
        began = time.monotonic()
        process = subprocess.Popen(command, cwd=folder, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, errors="replace")
        assert process.stdout is not None
        if args.when:
            wait_for(process.stdout, args.when[0])
            subprocess.run(args.when[1], shell=True, cwd=folder, check=True)
            began = time.monotonic()
        ended = None
        if args.until:
            wait_for(process.stdout, args.until)
            ended = time.monotonic()
            os.kill(process.pid, signal.SIGINT)
        output = process.stdout.read()
        cpu_seconds, mebibytes, exit_code = wait_for_all(process.pid)
        wall_seconds = (ended or time.monotonic()) - began
    if args.until:
        return Measurement(cpu_seconds, wall_seconds, mebibytes, 0, [])
    # 1 means that a run has failed, which is what a search is for.
    if exit_code not in (0, 1):
        sys.exit(f"{shlex.join(command)} has failed:\n{output}")
    return Measurement(cpu_seconds, wall_seconds, mebibytes, exit_code, re.findall(r"digest ([0-9a-f]{16})", output))


def program_path(name: str) -> str:
    found = name if Path(name).is_file() else shutil.which(name)
    if found is None:
        raise argparse.ArgumentTypeError(f"there is no program `{name}`")
    return os.path.abspath(found)


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("old", type=program_path, metavar="OLD")
    parser.add_argument("new", type=program_path, metavar="NEW")
    parser.add_argument("--command", default="test 2C --iterations 500 -j 1", help="their arguments (default: %(default)s)")
    parser.add_argument("--old-command", help="other arguments for OLD")
    parser.add_argument("--folder", type=Path, help="run in copies of this folder")
    parser.add_argument("--setup", default="", metavar="SHELL", help="run this first, without measuring it; it can use $PROGRAM")
    parser.add_argument("--when", nargs=2, metavar=("TEXT", "SHELL"), help="once TEXT appears, run SHELL and restart the wall time")
    parser.add_argument("--until", metavar="TEXT", help="interrupt the command once it prints this")
    parser.add_argument("--in-turn", action="store_true", help="run one after the other on all cores, for true wall times")
    parser.add_argument("--pairs", type=int, default=3, help="number of measurements")
    parser.add_argument("--limit", type=float, default=1.0, help="highest ratio that passes")
    args = parser.parse_args()
    if args.pairs < 1:
        parser.error("--pairs must be at least 1")
    if args.folder and not args.folder.is_dir():
        parser.error(f"--folder {args.folder}: there is no such folder")
    return args


def main() -> None:
    args = parse_arguments()
    if not args.in_turn:
        os.sched_setaffinity(0, {max(os.sched_getaffinity(0))})
    ratios: list[float] = []
    for _ in range(args.pairs):
        with ProcessPoolExecutor(1 if args.in_turn else 2) as pool:
            old, new = pool.map(measure, [args.old, args.new], [args.old_command or args.command, args.command], [args, args])
        ratios.append(new.cpu_seconds / old.cpu_seconds)
        print(f"old {old}; new {new}; ratio of CPU time {ratios[-1]:.2f}", flush=True)
        if old.exit_code != new.exit_code:
            sys.exit(f"the exit codes are {old.exit_code} and {new.exit_code}, so they have not done the same work")
        if args.old_command is None and old.digests != new.digests:
            sys.exit(f"the digests differ: {old.digests} and {new.digests}")
    median = statistics.median(ratios)
    has_equal_digests = new.digests and old.digests == new.digests
    print(f"median ratio {median:.2f}{', with equal digests' if has_equal_digests else ''}")
    if median > args.limit:
        sys.exit(f"that is more than {args.limit}")


if __name__ == "__main__":
    main()
