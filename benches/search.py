"""Compares how much CPU time two programs need for the first failure of known bugs, without the name of a test.

Usage: python3 benches/search.py OLD_RAFTLAB NEW_RAFTLAB PATCH...

The patches apply to `labs/go`. A search ends after a minute. The time is that of the runs, without the compilers.
"""

import json
import shutil
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path


def seconds(raftlab: str, folder: Path) -> float:
    """Returns infinity if no run fails."""
    options = "--until-failure --time-budget 1m -j 1 --traces none --quiet --message-format json".split()
    total = 0.0
    with subprocess.Popen([raftlab, "test", *options], cwd=folder, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as search:
        for run in (line for line in map(json.loads, search.stdout or []) if line["type"] == "run"):
            total += float(run["cpu_us"]) / 1e6
            if run["outcome"] != "passed":
                search.kill()
                return total
    return float("inf")


def main() -> None:
    if len(sys.argv) < 4:
        sys.exit(__doc__)
    rows = []
    for patch in map(Path, sys.argv[3:]):
        with tempfile.TemporaryDirectory() as scratch:
            shutil.copytree(Path(__file__).parent.parent / "labs/go/src", Path(scratch) / "src")
            subprocess.run(["patch", "--silent", "-p1"], input=patch.read_bytes(), cwd=scratch, check=True)
            rows.append([seconds(raftlab, Path(scratch)) for raftlab in sys.argv[1:3]])
        print(f"{patch.stem}: {rows[-1][0]:.2f} s before, {rows[-1][1]:.2f} s now", flush=True)
    old, new = (statistics.median(column) for column in zip(*rows, strict=True))
    print(f"medians: {old:.2f} s before, {new:.2f} s now, ratio {new / old:.2f}")


if __name__ == "__main__":
    main()
