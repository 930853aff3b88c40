#!/usr/bin/env python3
"""Measures `raftlab shrink` on the gallery of known bugs.

Usage: benches/shrinking.py [ID...]

The IDs are those of labs/bugs. The default is one variant of each bug in Raft and in the key/value service.
The script prints a table in Markdown, which docs/design/measurements.md explains, and writes the tests to target/shrinking.
It exits with 1 if a shrunk test passes with its bug, or fails with the reference.
"""

import json
import os
import re
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from statistics import median

ROOT = Path(__file__).resolve().parent.parent
REFERENCE = ROOT / "target/release/raftlab"
PROGRAMS = ROOT / "target/raftlab-bugs/target/release"
OUT = ROOT / "target/shrinking"
JSON = ["--message-format", "json"]
RUNS = 20


@dataclass
class Shrunk:
    steps: int
    seconds: float
    events: int
    # Whether all runs fail with the bug, and pass with the reference.
    is_sound: bool


@dataclass
class Row:
    bug: str
    rule: str
    events: int
    shrunk: "Shrunk | None"


def run(program, *arguments):
    """Runs a command of raftlab. A warning reveals a bug as well as an error does."""
    return subprocess.run([program, *map(str, arguments), "--strict"], capture_output=True, text=True, check=False)


def play(program, test, iterations):
    output = run(program, "test", test, "-n", iterations, "-j", 1, "--traces", "none", "--quiet", *JSON).stdout
    return [line for line in map(json.loads, output.splitlines()) if line["type"] == "run"]


def shrink(program, test, first):
    file = OUT / f"{program.name}.toml"
    if run(program, "shrink", test, "--seed", first["seed"], "-j", 1, "--out", file).returncode != 0:
        return None
    text = file.read_text()
    # The reference must pass with any seed.
    any_seed = OUT / f"{program.name}-any-seed.toml"
    any_seed.write_text(re.sub(r"(?m)^seed = .*", "", text))
    wrong, right = play(program, file, RUNS), play(REFERENCE, file, 1) + play(REFERENCE, any_seed, RUNS)
    any_seed.unlink()
    rules = [each["failure"] and each["failure"]["rule"] for each in wrong + right]
    return Shrunk(
        steps=len(re.findall(r"(?m)^  [a-z]", text)),
        seconds=wrong[0]["virtual_time_us"] / 1e6,
        events=wrong[0]["events"],
        is_sound=rules == [first["failure"]["rule"]] * RUNS + [None] * (RUNS + 1),
    )


def measure(bug):
    """Measures the first run that catches a bug. The course's tests have priority."""
    caught = bug["first_in_course"] or bug["first_beyond"]
    name, test = f"{bug['rank']}-{bug['id']}", f"{caught['part']}/{caught['test']}"
    program = PROGRAMS / f"bug-{name.replace('.', '-')}"
    first = max(play(program, test, caught["iteration"]), key=lambda each: each["iteration"])
    return Row(name, first["failure"]["rule"], first["events"], shrink(program, test, first))


def caught_bugs(ids):
    """Builds and plays the bugs. Returns the first variant of each one that is caught."""
    command = ["cargo", "run", "--example", "bugs", "--", *ids, "-n", "10", "--json"]
    output = subprocess.run(command, cwd=ROOT, stdout=subprocess.PIPE, text=True, check=False).stdout
    bugs = {}
    for bug in sorted(map(json.loads, output.splitlines()), key=lambda bug: (bug["rank"], bug["id"])):
        if bug["first_in_course"] or bug["first_beyond"]:
            bugs.setdefault(bug["rank"], bug)
    return list(bugs.values())


def print_row(row):
    shrunk = row.shrunk
    cells = [shrunk.events, shrunk.steps, f"{shrunk.seconds:.1f}"] if shrunk else [None] * 3
    cells = [row.bug, row.rule, row.events, *cells]
    print("|", " | ".join("-" if cell is None else str(cell) for cell in cells), "|", flush=True)


def print_totals(rows):
    shrunk = [row.shrunk for row in rows if row.shrunk]
    print(f"\nShrunk: {len(shrunk)} of {len(rows)}")
    if shrunk:
        print(f"Median events before: {median(row.events for row in rows if row.shrunk):g}")
        for figure in ["events", "steps", "seconds"]:
            print(f"Median {figure}: {median(getattr(each, figure) for each in shrunk):g}")


def main():
    subprocess.run(["cargo", "build", "--release", "--target-dir", "target"], cwd=ROOT, check=True)
    bugs = caught_bugs(sys.argv[1:] or ["2X", "3X"])
    if not bugs:
        sys.exit("no bug was caught, so there is nothing to measure")
    OUT.mkdir(exist_ok=True)
    print("| bug | rule | events | events, shrunk | steps | virtual s |")
    print("|---|---|--:|--:|--:|--:|")
    rows = []
    with ThreadPoolExecutor(os.cpu_count()) as threads:
        for row in threads.map(measure, bugs):
            print_row(row)
            rows.append(row)
    print_totals(rows)
    unsound = [row.bug for row in rows if row.shrunk and not row.shrunk.is_sound]
    if unsound:
        sys.exit(f"these tests do not tell the bug from the reference: {', '.join(unsound)}")


if __name__ == "__main__":
    main()
