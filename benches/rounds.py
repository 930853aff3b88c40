"""Compares the CPU time of `raftlab check` after an edit with an older raftlab. Both run at the same time. Linux only.

Usage: python3 benches/rounds.py OLD_RAFTLAB NEW_RAFTLAB FOLDER FILE [PART...]

It checks a copy of the solution in FOLDER, adds a line to its FILE, and checks it twice more. Each program has one worker
and a cache of its own. Run both once before, so that Go is set up.
"""

import os
import random
import shutil
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path


def check(raftlab: str, folder: Path, parts: list[str]) -> tuple[float, int, float]:
    """Returns the CPU seconds, the number of runs, and the MiB of the largest process."""
    command = [raftlab, "check", *parts, "-j", "1", "--message-format", "json"]
    environment = os.environ | {"RAFTLAB_CACHE": str(folder / "cache")}
    with subprocess.Popen(
        command, cwd=folder / "solution", env=environment, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL
    ) as process:
        runs = sum(b'"type":"run"' in line for line in process.stdout or [])
        _, status, usage = os.wait4(process.pid, 0)
    if os.waitstatus_to_exitcode(status) not in (0, 1):
        sys.exit(f"`{' '.join(command)}` has failed with {os.waitstatus_to_exitcode(status)}")
    return usage.ru_utime + usage.ru_stime, runs, usage.ru_maxrss / 1024


def edit(file: Path) -> None:
    """Moves all lines, so that no cache has the program. The runs stay the same."""
    file.write_text("\n" * random.randrange(1, 10_000) + file.read_text())


def main() -> None:
    if len(sys.argv) < 5:
        sys.exit(__doc__)
    programs = [str(Path(argument).resolve()) for argument in sys.argv[1:3]]
    with tempfile.TemporaryDirectory() as scratch, ThreadPoolExecutor() as pool:
        folders = [Path(scratch) / name for name in ("old", "new")]
        for folder in folders:
            shutil.copytree(sys.argv[3], folder / "solution")
        for row in ("first", "after an edit", "unchanged"):
            if row == "after an edit":
                for folder in folders:
                    edit(folder / "solution" / sys.argv[4])
            old, new = pool.map(check, programs, folders, [sys.argv[5:]] * 2)
            costs = [f"{seconds:.1f} s, {runs} runs, {memory:.0f} MiB" for seconds, runs, memory in (old, new)]
            print(f"{row}: {costs[0]} -> {costs[1]}; ratio {new[0] / old[0]:.2f}", flush=True)


if __name__ == "__main__":
    main()
