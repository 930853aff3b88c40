"""Compares the CPU time of `raftlab check` and of single passes with an older raftlab, on a solution in Go. Linux only.

Usage: python3 benches/check.py OLD_RAFTLAB NEW_RAFTLAB FOLDER [ITERATIONS [ROW...]]

The rows are `part`, `passes`, `edit` and `all`. The old program's 100 iterations are calculated from ITERATIONS, by default
10. Every command counts until it ends, with its compilers. Run both programs once before, so that Go is set up.
"""

import json
import os
import random
import re
import shutil
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NamedTuple

PART = ["3C", "--edition", "2024"]
HANDLER = re.compile(r"func \(\w+ \*Raft\) RequestVote\(.*, (\w+) \*RequestVoteReply\) \{")


class Cost(NamedTuple):
    """CPU seconds of a command, of its runs, and until its first pass was complete."""

    total: float
    runs: float
    first_pass: float
    mebibytes: float


def seconds_so_far(pid: int) -> float:
    """Returns the CPU time of a process and of its children that have ended."""
    fields = Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split()
    return sum(map(int, fields[11:15])) / os.sysconf("SC_CLK_TCK")


def measure(command: list[str], folder: Path, compiler: str = "") -> Cost:
    shutil.rmtree(folder / "raftlab-runs", ignore_errors=True)
    environment = os.environ | {"RAFTLAB_COMPILER": compiler}
    runs, first_pass = 0.0, 0.0
    with subprocess.Popen(
        [*command, "--message-format", "json"], cwd=folder, env=environment, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL
    ) as process:
        for event in map(json.loads, process.stdout or []):
            if event["type"] == "run":
                runs += event["cpu_us"] / 1e6
                if event["iteration"] == 1 and not event["part"].endswith("X"):
                    first_pass = seconds_so_far(process.pid)
        _, status, usage = os.wait4(process.pid, 0)
    if os.waitstatus_to_exitcode(status) not in (0, 1):
        sys.exit(f"`{' '.join(command)}` has failed with {os.waitstatus_to_exitcode(status)}")
    return Cost(usage.ru_utime + usage.ru_stime, runs, first_pass, usage.ru_maxrss / 1024)


def edit(folder: Path, has_bug: bool = False) -> None:
    """Changes the Raft, so that no cache has it. With the bug, it grants every vote."""
    file = next(file for file in folder.glob("**/raft*/*.go") if HANDLER.search(file.read_text(errors="replace")))
    bug = r" defer func() { \1.VoteGranted = true }();" if has_bug else ""
    # Moving the handler by some lines changes the compiled program.
    lines = "\n" * random.randrange(1, 10_000)
    file.write_text(HANDLER.sub(rf"{lines}\g<0>{bug}", file.read_text()))


def show(row: str, old: float, new: float) -> None:
    print(f"{row}: {old:.1f} s -> {new:.1f} s, ratio {new / old:.3f}", flush=True)


def passes(count: int) -> list[str]:
    """Returns the options for some passes that leave out iteration 1, which can be played twice."""
    # Without the last option, an old raftlab ends a run at its first error, and so does less work.
    return ["-n", str(2 * count), "--partition", "2/2", "--keep-going"]


def long_campaign(raftlab: str, tests: list[str], folder: Path, iterations: int) -> float:
    # A long campaign spends nearly all its time in Cranelift's code.
    cost = measure([raftlab, "test", *tests, *passes(iterations)], folder, "cranelift")
    return cost.total + cost.runs / iterations * (100 - iterations)


def compare(row: str, old: str, new: str, folder: Path, iterations: int) -> None:
    edit(folder, has_bug=row == "edit")
    if row == "part":
        show("check 3C", long_campaign(old, PART, folder, iterations), measure([new, "check", *PART], folder).total)
    elif row == "all":
        before, check = long_campaign(old, [], folder, iterations), measure([new, "check"], folder)
        show(f"check, with {check.mebibytes:.0f} MiB", before, check.total)
        show("check, until the course verdict", before, check.first_pass)
    elif row == "edit":
        show("first failure", *(measure([raftlab, "test", "--until-failure"], folder).total for raftlab in (old, new)))
    elif row == "passes":
        for raftlab in (old, new):
            measure([raftlab, "test", "persist1", "-n", "1"], folder, "cranelift")
        for rules in ("all", "all,-data-race"):
            options = ["test", *PART, *passes(iterations), "--rules", rules, "--traces", "none", "-j", "1"]
            # The speed of a machine drifts, so both run at the same time.
            with ThreadPoolExecutor() as pool:
                both = [pool.submit(measure, [raftlab, *options], folder, "cranelift") for raftlab in (old, new)]
            costs = [cost.result().total / iterations for cost in both]
            show(f"a pass of 3C, rules {rules}", *costs)
    else:
        sys.exit(__doc__)


def main() -> None:
    if len(sys.argv) < 4:
        sys.exit(__doc__)
    old, new, solution = (str(Path(argument).resolve()) for argument in sys.argv[1:4])
    iterations = int(sys.argv[4]) if len(sys.argv) > 4 else 10
    for row in sys.argv[5:] or ["part", "passes", "edit", "all"]:
        with tempfile.TemporaryDirectory() as scratch:
            compare(row, old, new, Path(shutil.copytree(solution, Path(scratch) / "solution")), iterations)


if __name__ == "__main__":
    main()
