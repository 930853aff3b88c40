"""Measures one pass of some tests in raftlab, beside any other command, such as the course's tester. Linux only.

Usage: python3 benches/passes.py RAFTLAB FOLDER "TESTS AND OPTIONS" ["OTHER COMMAND"]

Both run in FOLDER. raftlab plays the pass twice, and the second one counts, so that no compiler does.
"""

import ctypes
import os
import shlex
import subprocess
import sys
import time
from typing import NamedTuple

PR_SET_CHILD_SUBREAPER = 36


class Cost(NamedTuple):
    cpu: float
    wall: float
    mebibytes: float

    def __str__(self) -> str:
        return f"{self.cpu:.1f} s of CPU time, {self.wall:.1f} s of wall time, {self.mebibytes:.0f} MiB"


def measure(command: str, folder: str) -> Cost:
    """Returns the cost of a command and all its descendants. The memory is that of the largest process."""
    began, cpu, kibibytes = time.monotonic(), 0.0, 0
    process = subprocess.Popen(command, shell=True, cwd=folder)
    while True:
        try:
            pid, status, usage = os.wait4(-1, 0)
        except ChildProcessError:
            return Cost(cpu, time.monotonic() - began, kibibytes / 1024)
        if pid == process.pid and status != 0:
            print(f"warning: `{command}` has failed, so it may have done less work", file=sys.stderr)
        cpu, kibibytes = cpu + usage.ru_utime + usage.ru_stime, max(kibibytes, usage.ru_maxrss)


def main() -> None:
    if len(sys.argv) not in (4, 5):
        sys.exit(__doc__)
    raftlab, folder, tests, *other = sys.argv[1:]
    # The tester of 2026 kills its servers without waiting for them. This way, their time still arrives here.
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    # The first iteration can be played twice, to check that it is deterministic.
    once = f"{shlex.quote(raftlab)} test {tests} -n 2 --partition 2/2 --quiet --traces none"
    measure(once, folder)
    own = measure(once, folder)
    print(f"raftlab: {own}")
    for command in other:
        cost = measure(command, folder)
        print(f"other:   {cost}")
        print(f"ratios:  {cost.cpu / own.cpu:.1f} for CPU time, {cost.wall / own.wall:.1f} for wall time")


if __name__ == "__main__":
    main()
