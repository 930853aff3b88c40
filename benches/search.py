"""Compares how much CPU time two programs need for the first failure of known bugs, without the name of a test.

Usage: python3 benches/search.py OLD_RAFTLAB NEW_RAFTLAB PATCH...

The patches apply to `labs/go`. A search ends after a minute. Unix only.
"""

import json
import math
import os
import shutil
import signal
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import NamedTuple


class Seconds(NamedTuple):
    """CPU time until the first failure."""

    runs: float
    with_compilers: float


def seconds(raftlab: str, folder: Path) -> Seconds:
    """Returns infinity if no run fails."""
    options = "--until-failure --time-budget 1m -j 1 --traces none --quiet --message-format json".split()
    total = 0.0
    with subprocess.Popen([raftlab, "test", *options], cwd=folder, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as search:
        for run in (line for line in map(json.loads, search.stdout or []) if line["type"] == "run"):
            total += float(run["cpu_us"]) / 1e6
            if run["outcome"] != "passed":
                # Popen.kill would reap a process that has just ended, and its times would be lost.
                os.kill(search.pid, signal.SIGKILL)
                usage = os.wait4(search.pid, 0)[2]
                return Seconds(total, usage.ru_utime + usage.ru_stime)
    return Seconds(math.inf, math.inf)


def compared(old: Seconds, new: Seconds) -> str:
    pairs = zip(Seconds._fields, old, new, strict=True)
    return ", ".join(f"{name} {before:.2f} s -> {now:.2f} s (ratio {now / before:.2f})" for name, before, now in pairs)


def main() -> None:
    if len(sys.argv) < 4:
        sys.exit(__doc__)
    rows = []
    for patch in map(Path, sys.argv[3:]):
        with tempfile.TemporaryDirectory() as scratch:
            shutil.copytree(Path(__file__).parent.parent / "labs/go/src", Path(scratch) / "src")
            subprocess.run(["patch", "--silent", "-p1"], input=patch.read_bytes(), cwd=scratch, check=True)
            rows.append([seconds(raftlab, Path(scratch)) for raftlab in sys.argv[1:3]])
        print(f"{patch.stem}: {compared(*rows[-1])}", flush=True)
    medians = (Seconds(*map(statistics.median, zip(*column, strict=True))) for column in zip(*rows, strict=True))
    print(f"medians: {compared(*medians)}")


if __name__ == "__main__":
    main()
