#!/usr/bin/env python3
"""Runs two builds of raftlab on each solution in a folder, and lists what differs. The exit code is 1 if anything does.

It compares the verdicts, the findings, the first line of the report and the disabled rules. Each solution is a subfolder, and stays unchanged.

examples:
  population.py SOLUTIONS OLD NEW --reports reports
  population.py SOLUTIONS NEW NEW --rewrites 5
  population.py REPOSITORIES NEW NEW --history 6 -n 8 --timeout 600 --reports reports

With --rewrites, NEW gets each solution in other styles, from tests/cases/styles.go. Other code takes other times, and so gives other runs. A finding
or a verdict then only counts as different if further runs do not show it on the other side, and first lines are not compared.

With --history, each subfolder is a Git repository. NEW runs `gate` on its last commits, and OLD finds out with more runs what each has changed.
"""

import argparse
import json
import os
import shutil
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from pathlib import Path
from typing import NamedTuple

from compare import program_path
from history import sum_up, walk

TESTS = "re-election,fail-agree,persist1,snapshot-install"
VERDICTS = {True: "passes", False: "fails", None: "has no verdict"}
REWRITER = Path(__file__).resolve().parent.parent / "tests/cases"
CONFIRMING_RUNS = 20


class Item(NamedTuple):
    kind: str
    text: str


@dataclass
class Side:
    """One program with one copy of a solution."""

    program: str
    folder: Path
    args: argparse.Namespace
    # Each with a test that has shown it, if it depends on the run.
    items: dict[Item, str | None] = field(default_factory=dict)

    def run(self, tests: list[str], iterations: int) -> tuple[dict[Item, str | None], str]:
        """Returns what the runs have shown, and the report."""
        # A filter leaves out the tests that the solution's edition lacks.
        command = [self.program, "test", "all", "-k", f"/({'|'.join(tests)})$", "-n", str(iterations), "-j", "1"]
        command += ["--traces", "none", "--message-format", "json"] + (["--verdict-only"] if self.args.rewrites else [])
        try:
            ended = subprocess.run(command, cwd=self.folder, capture_output=True, errors="replace", timeout=self.args.timeout, check=False)
        except subprocess.TimeoutExpired:
            return {Item("no result", "it takes too long"): None}, ""
        items = items_in(ended.stdout, has_lines=not self.args.rewrites)
        return items or {Item("no result", f"exit code {ended.returncode}"): None}, ended.stderr

    def measure(self, name: str) -> None:
        self.items, report = self.run(self.args.tests.split(","), self.args.n)
        if self.args.reports:
            (self.args.reports / f"{name}.txt").write_text(report)

    def lacks(self, other: "Side") -> list[Item]:
        missing = other.items.keys() - self.items.keys()
        tests = sorted({test for item in missing if (test := other.items[item])})
        if tests and self.args.rewrites:
            missing -= self.run(tests, CONFIRMING_RUNS)[0].keys()
        return sorted(missing)

    def count(self, kind: str) -> int:
        return sum(item.kind == kind for item in self.items)


def items_in(output: str, has_lines: bool) -> dict[Item, str | None]:
    items: dict[Item, str | None] = {}
    for message in map(json.loads, output.split("\n")[:-1]):
        if message["type"] == "run":
            items[Item("verdict", f"{message['test']} {VERDICTS[message['checks_met']]}")] = message["test"]
            if message["failure"]:
                items[Item("error", message["failure"]["rule"])] = message["test"]
        elif message["type"] == "rule":
            items[Item(message["severity"], message["rule"])] = message["first"]["test"]
        elif message["type"] == "summary":
            items.update({Item("disabled", rule): None for rule in message["rules_not_watched"]})
            if has_lines and message["problems"] and message["problems"][0]["locations"]:
                items[Item("first line", "{file}:{line}".format(**message["problems"][0]["locations"][0]))] = None
    return items


def compare(solution: Path, args: argparse.Namespace) -> list[tuple[Side, Side, list[str]]]:
    """Returns both sides and their differences, for the solution itself or for each rewrite."""
    comparisons = []
    with tempfile.TemporaryDirectory() as scratch:

        def copy(name: str) -> Path:
            ignored = shutil.ignore_patterns("raftlab-runs", ".git")
            return Path(shutil.copytree(solution, Path(scratch) / name, symlinks=True, ignore=ignored))

        old = Side(args.old, copy("old"), args)
        old.measure(f"{solution.name}.old")
        for seed in range(1, max(args.rewrites, 1) + 1):
            new, name = Side(args.new, copy(str(seed)), args), solution.name
            if args.rewrites:
                name += f"-{seed}"
                subprocess.run(["go", "run", "rewrite.go", "styles.go", str(seed), new.folder, "styles"], cwd=REWRITER, check=True)
            new.measure(f"{name}.new")
            differences = [f"{name}: - {item.kind}: {item.text}" for item in new.lacks(old)]
            differences += [f"{name}: + {item.kind}: {item.text}" for item in old.lacks(new)]
            comparisons.append((old, new, differences))
    return comparisons


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("solutions", type=Path, metavar="SOLUTIONS")
    parser.add_argument("old", type=program_path, metavar="OLD")
    parser.add_argument("new", type=program_path, metavar="NEW")
    parser.add_argument("--tests", default=TESTS, help="separated by commas (default: %(default)s)")
    parser.add_argument("-n", type=int, default=1, help="runs of each test")
    parser.add_argument("--rewrites", type=int, default=0, help="number of styles of each solution")
    parser.add_argument("--history", type=int, default=0, help="number of commits of each repository")
    parser.add_argument("--reports", type=Path, help="a new folder for the reports")
    parser.add_argument("--timeout", type=int, default=120, help="seconds for each command")
    parser.add_argument("-j", type=int, default=os.cpu_count(), help="solutions at the same time")
    args = parser.parse_args()
    solutions = sorted(path for path in args.solutions.glob("[!.]*") if path.is_dir())
    if not solutions:
        parser.error(f"{args.solutions} has no subfolders; put each solution into one")
    if args.reports:
        if args.reports.exists():
            parser.error(f"--reports {args.reports} exists; name a new folder")
        args.reports.mkdir(parents=True)

    if args.history:
        with ThreadPoolExecutor(args.j) as pool:
            steps = [step for walked in pool.map(lambda solution: walk(solution, args), solutions) for step in walked]
        sys.exit(not sum_up(steps))

    results = []
    with ThreadPoolExecutor(args.j) as pool:
        for number, comparisons in enumerate(pool.map(lambda solution: compare(solution, args), solutions), 1):
            results += comparisons
            for *_, differences in comparisons:
                sys.stdout.writelines(line + "\n" for line in differences)
            sys.stdout.flush()
            print(f"{number} of {len(solutions)} solutions", file=sys.stderr)
    for kind in ("error", "warning", "disabled", "no result"):
        print(f"{kind}: {sum(old.count(kind) for old, _, _ in results)} -> {sum(new.count(kind) for _, new, _ in results)}")
    different = sum(bool(differences) for *_, differences in results)
    print(f"{different} of {len(results)} comparisons differ")
    sys.exit(different > 0)


if __name__ == "__main__":
    main()
