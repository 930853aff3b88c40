"""Plants small mistakes in a copy of a solution in Go, and prints what raftlab reports, one line of JSON for each case.

Usage: python3 benches/mutants/plant.py RAFTLAB labs/go/src raft -n 40 >results.jsonl

score.py sums the lines up. docs/design/measurements.md describes the method.
"""

import argparse
import json
import random
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

Record = dict[str, Any]

TESTS = (
    "re-election,many-elections,fail-agree,rejoin,persist1,persist3,unreliable-agree,snapshot-basic,"
    "snapshot-install-un-crash,figure8-steps,vote-after-restart,late-messages,stale-replies,late-snapshot"
)
TESTER_FILES = {"config.go", "persister.go", "proxy.go", "test.go", "util.go"}
# A planted mistake changes the runs, and can so uncover a rare error that the solution has had before.
OWN_ITERATIONS = 3


def name(run: Record) -> str:
    return f"{run['part']}/{run['test']}"


@dataclass
class Bench:
    raftlab: Path
    module: Path
    tests: list[str]
    timeout: int
    # No planted mistake removes a lock, and the race detector doubles the time.
    rules: str = "all,-data-race"
    fails_fast: bool = False

    def run(self, iterations: int = 1) -> list[Record] | None:
        """Returns raftlab's messages, or None if the solution does not compile or takes too long."""
        options = ["-n", str(iterations), "-j", "1", "--traces", "none", "--message-format", "json"]
        options += ["--fail-fast"] if self.fails_fast else []
        command = [str(self.raftlab), "test", *self.tests, *options, "--rules", self.rules]
        timeout = self.timeout * iterations
        try:
            result = subprocess.run(command, cwd=self.module, capture_output=True, timeout=timeout, check=False)
        except subprocess.TimeoutExpired:
            return None
        return [json.loads(line) for line in result.stdout.splitlines()] if result.returncode in (0, 1) else None

    def skip_own_errors(self) -> None:
        """Few real solutions have no error. Turns off the rules that most runs break, and then the tests that fail."""
        while messages := self.run(OWN_ITERATIONS):
            runs = [message for message in messages if message["type"] == "run"]
            broken = [run["failure"]["rule"] for run in runs if run["failure"]]
            if not broken:
                print(f"{len(runs) // OWN_ITERATIONS} tests, --rules {self.rules}", file=sys.stderr)
                return
            usual = max(broken, key=broken.count)
            if broken.count(usual) > 2 * OWN_ITERATIONS:
                self.rules += ",-" + usual.replace(" ", "-")
            else:
                self.tests = sorted({name(run) for run in runs} - {name(run) for run in runs if run["failure"]})
            if not self.tests or self.rules.count(",") > 4:
                break
        sys.exit("the solution has too many errors of its own; choose another one")

    def replace(self, old: str, new: str) -> bool:
        """Makes an edit of a habit in all files. Returns whether any has the text."""
        files = [file for file in self.module.rglob("*.go") if old in file.read_text()]
        for file in files:
            file.write_text(file.read_text().replace(old, new.replace("$0", old)))
        return bool(files)

    def plant(self, mistakes: list[Record], edits: Sequence[list[str]] = ()) -> Record:
        originals = {file: file.read_bytes() for file in self.module.rglob("*.go")}
        for mistake in sorted(mistakes, key=lambda mistake: mistake["bytes"], reverse=True):
            file = self.module / mistake["file"]
            source = file.read_bytes()
            start, end = mistake["bytes"]
            file.write_bytes(source[:start] + mistake["text"].encode() + source[end:])
        messages = self.run() if all(self.replace(old, new) for old, new in edits) else None
        for path, source in originals.items():
            path.write_bytes(source)
        case: Record = {"mistakes": mistakes, "rules": self.rules, "failed": [], "problems": None}
        if messages:
            runs = [message for message in messages if message["type"] == "run"]
            case["failed"] = [name(run) for run in runs if run["failure"]]
            findings = [(run, finding) for run in runs if run["failure"] for finding in [run["failure"], *run.get("also", [])]]
            case["findings"] = [{"test": name(run), "rule": finding["rule"], "at_us": finding["at_us"]} for run, finding in findings]
            case["problems"] = [problem for problem in messages[-1]["problems"] if problem["rank"] != "warning"]
        return case


def possible_mistakes(module: Path, package: str) -> list[Record]:
    # Since 2025, the tester's server is in the package of Raft.
    skipped = TESTER_FILES | ({"server.go"} if package.startswith("raft") else set())
    files = [file for folder in package.split(",") for file in sorted((module / folder).glob("*.go"))]
    files = [file for file in files if file.name not in skipped]
    command = ["go", "run", "mistakes.go", "--", *(str(file) for file in files if not file.stem.endswith("_test"))]
    listed = subprocess.run(command, cwd=Path(__file__).parent, capture_output=True, check=True)
    return [one | {"file": str(Path(one["file"]).relative_to(module))} for one in json.loads(listed.stdout)]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("raftlab", type=Path)
    parser.add_argument("module", type=Path, help="the folder with go.mod")
    parser.add_argument("package", help="such as raft1; several are separated by commas")
    parser.add_argument("-n", type=int, default=40, help="the number of cases")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--tests", default=TESTS, help="separated by commas")
    parser.add_argument("--timeout", type=int, default=40, help="seconds for each case")
    parser.add_argument("--fail-fast", action="store_true", help="end each case at its first failure")
    parser.add_argument("--again", type=Path, help="repeat the failed tests of the reported cases in this earlier output")
    options = parser.parse_args()

    with tempfile.TemporaryDirectory() as scratch:
        module = Path(scratch) / "src"
        shutil.copytree(options.module, module, ignore=shutil.ignore_patterns("raftlab-runs", ".git"))
        bench = Bench(options.raftlab.resolve(), module, options.tests.split(","), options.timeout)
        if options.again:
            cases = [case for case in map(json.loads, options.again.read_text().splitlines()) if case["problems"]]
        else:
            bench.skip_own_errors()
            cases = [{"mistakes": [mistake]} for mistake in possible_mistakes(module, options.package)]
        bench.fails_fast = options.fail_fast
        random.Random(options.seed).shuffle(cases)
        for case in cases[: options.n]:
            bench.rules = case.get("rules", bench.rules)
            bench.tests = case.get("failed", bench.tests)
            print(json.dumps(bench.plant(case["mistakes"])), flush=True)


if __name__ == "__main__":
    main()
