#!/usr/bin/env python3
"""Compares the CPU time of two builds of raftlab, and checks that their runs have the same digest.

Both run at the same time, and on Linux on the same core, so a machine whose speed varies slows them down alike.
The exit code is 1 if the digests differ, or if NEW needs more than --limit times the CPU time of OLD.
"""

import argparse
import os
import re
import shlex
import statistics
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NamedTuple


class Measurement(NamedTuple):
    seconds: float
    digest: str


def measure(program: Path, campaign: str) -> Measurement:
    with tempfile.TemporaryDirectory() as folder, tempfile.TemporaryFile("w+") as log:
        command = [str(program.resolve()), "test", *shlex.split(campaign), "--jobs", "1"]
        process = subprocess.Popen(command, cwd=folder, stderr=log)
        _, status, usage = os.wait4(process.pid, 0)
        log.seek(0)
        output = log.read()
    digest = re.search(r"digest ([0-9a-f]{16})", output)
    if status != 0 or digest is None:
        sys.exit(f"{shlex.join(command)} has failed:\n{output}")
    return Measurement(usage.ru_utime + usage.ru_stime, digest[1])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("old", type=Path, metavar="OLD")
    parser.add_argument("new", type=Path, metavar="NEW")
    parser.add_argument("--campaign", default="2C --iterations 500", help="arguments of `raftlab test`, with absolute paths")
    parser.add_argument("--pairs", type=int, default=3, help="number of measurements")
    parser.add_argument("--limit", type=float, default=1.0, help="highest ratio that passes")
    args = parser.parse_args()
    if not (args.old.is_file() and args.new.is_file() and args.pairs > 0):
        parser.error("OLD and NEW must be programs, and --pairs at least 1")

    if sys.platform == "linux":
        os.sched_setaffinity(0, {max(os.sched_getaffinity(0))})
    ratios: list[float] = []
    for _ in range(args.pairs):
        with ThreadPoolExecutor(2) as pool:
            old, new = pool.map(lambda program: measure(program, args.campaign), [args.old, args.new])
        ratios.append(new.seconds / old.seconds)
        print(f"old {old.seconds:.1f} s, new {new.seconds:.1f} s, ratio {ratios[-1]:.2f}", flush=True)
        if old.digest != new.digest:
            sys.exit(f"the digests differ: {old.digest} and {new.digest}")
    median = statistics.median(ratios)
    print(f"median ratio {median:.2f}, with equal digests")
    if median > args.limit:
        sys.exit(f"that is more than {args.limit}")


if __name__ == "__main__":
    main()
