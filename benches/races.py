"""Compares passes of part 3C with the race detector and without it, side by side.

Usage: python3 benches/races.py RAFTLAB [FOLDER]
FOLDER contains a solution in Go. The default is the reference.
"""

import os
import statistics
import sys
from pathlib import Path

ROUNDS = 3
PASSES = 2


def measure(command: list[str]) -> tuple[float, float]:
    """Returns the CPU seconds of one pass, and the peak memory in the system's unit."""
    process = os.posix_spawnp(command[0], command, os.environ | {"RAFTLAB_COMPILER": "cranelift"})
    _, status, usage = os.wait4(process, 0)
    if status != 0:
        sys.exit("the solution must pass, so that both campaigns do the same work")
    return (usage.ru_utime + usage.ru_stime) / PASSES, usage.ru_maxrss


def main() -> None:
    if len(sys.argv) not in (2, 3):
        sys.exit(__doc__)
    folder = sys.argv[2] if len(sys.argv) == 3 else str(Path(__file__).parent.parent / "labs/go")
    options = f"test 3C --edition 2024 -n {PASSES} --traces none --quiet".split()
    watched = [sys.argv[1], *options, "--go", folder]
    plain = [*watched, "--rules", "all,-data-race"]
    # The first campaign also compiles.
    measure(watched)
    rounds = [(measure(watched), measure(plain)) for _ in range(ROUNDS)]
    for column, name in enumerate(["CPU time", "peak memory"]):
        on, off = (statistics.median(pair[side][column] for pair in rounds) for side in (0, 1))
        print(f"{name}: {on:.1f} with the detector, {off:.1f} without, ratio {on / off:.2f}")


if __name__ == "__main__":
    main()
