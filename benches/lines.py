"""Compares the time that finding the source lines of a run takes with the time of the run.

Usage: python3 benches/lines.py RAFTLAB

A copy of the reference forgets its vote when it wins. That is only a warning here, so that both plays go through the whole test.
"""

import json
import os
import shutil
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

ROUNDS = 3
TESTS = ["3B/backup", "3C/figure8", "3C/unreliable-churn", "3D/snapshot-install-crash", "4A/kv-basic"]


def ratio(raftlab: str, folder: Path, test: str) -> float:
    """Returns the time between the line of the run and the first line of the summary, in multiples of the run's time."""
    options = "-n 1 --traces none --quiet --message-format json --rules all,-vote-uniqueness".split()
    command = [raftlab, "test", test, "--go", str(folder), *options]
    environment = os.environ | {"RAFTLAB_COMPILER": "cranelift"}
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, env=environment) as process:
        lines = [(time.monotonic(), json.loads(line)) for line in process.stdout or []]
    if process.returncode != 0 or not any(line.get("locations") for _, line in lines):
        sys.exit(f"{test} must pass, with a warning that has source lines")
    (ended, run), (located, _) = lines[:2]
    return (located - ended) / (float(run["cpu_us"]) / 1e6)


def main() -> None:
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    with tempfile.TemporaryDirectory() as scratch:
        folder = Path(shutil.copytree(Path(__file__).parent.parent / "labs/go/src", Path(scratch) / "src"))
        file = folder / "raft/replication.go"
        file.write_text(file.read_text().replace("rf.role = Leader", "rf.role, rf.votedFor = Leader, -1"))
        for test in TESTS:
            print(f"{test}: {statistics.median(ratio(sys.argv[1], folder, test) for _ in range(ROUNDS)):.1f}")


if __name__ == "__main__":
    main()
