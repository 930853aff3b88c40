"""Compares the time from a save to the first failure in `raftlab watch` with the time of another command after the same save.

Usage: python3 benches/watch.py RAFTLAB FOLDER PART FILE OLD NEW "OTHER COMMAND"

In a copy of FOLDER, replacing OLD by NEW in FILE must add a bug that PART finds.
"""

import shutil
import signal
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterable
from pathlib import Path

ROUNDS = 3


def wait_for(lines: Iterable[str], text: str) -> None:
    if not any(text in line for line in lines):
        sys.exit("raftlab has ended")


def main() -> None:
    if len(sys.argv) != 8:
        sys.exit(__doc__)
    raftlab, original, part, name, old, new, other = sys.argv[1:]
    owns, others = [], []
    with tempfile.TemporaryDirectory() as scratch:
        folder = Path(shutil.copytree(original, Path(scratch) / "src"))
        file = folder / name
        correct = file.read_text()
        subprocess.run(other, shell=True, cwd=folder, check=True)
        for _ in range(ROUNDS):
            file.write_text(correct)
            with subprocess.Popen([raftlab, "watch", part], cwd=folder, stderr=subprocess.PIPE, text=True) as watch:
                wait_for(watch.stderr or [], "passed")
                # No cache may know this version.
                file.write_text(correct.replace(old, new) + f"\nvar saved = {time.time_ns()}\n")
                began = time.monotonic()
                wait_for(watch.stderr or [], " replay ")
                owns.append(time.monotonic() - began)
                watch.send_signal(signal.SIGINT)
            began = time.monotonic()
            subprocess.run(other, shell=True, cwd=folder, check=True)
            others.append(time.monotonic() - began)
    own, theirs = statistics.median(owns), statistics.median(others)
    print(f"raftlab: {own:.1f} s, other: {theirs:.1f} s, ratio {own / theirs:.1f}")


if __name__ == "__main__":
    main()
