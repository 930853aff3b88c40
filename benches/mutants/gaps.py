"""Plants small mistakes in a copy of a solution in Go, and prints which tests find each, one line of JSON for each mistake.

Usage: python3 benches/mutants/gaps.py RAFTLAB labs/go/src raft "check 3A 3B 3C 3D" >results.jsonl

With several commands, a mistake gets the next one only if it has survived. docs/design/measurements.md describes the method.
"""

import argparse
import json
import random
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from plant import Record, possible_mistakes

# An omitted message for debugging is always harmless.
MESSAGE = re.compile(r'if false { [\w.]*(print|debug|log)\w*\(.*"', re.IGNORECASE | re.DOTALL)


def problems(raftlab: Path, command: str, module: Path, timeout: int | None) -> list[Record] | None:
    """Returns None if the solution does not compile or takes too long."""
    arguments = [str(raftlab), *shlex.split(command), "-j", "1", "--traces", "none", "--message-format", "json"]
    try:
        result = subprocess.run(arguments, cwd=module, capture_output=True, timeout=timeout, check=False)
    except subprocess.TimeoutExpired:
        return None
    if result.returncode not in (0, 1):
        return None
    return list(json.loads(result.stdout.splitlines()[-1])["problems"])


def own_rules(options: argparse.Namespace, module: Path) -> set[str]:
    """Few real solutions have no problem. These rules do not count for a planted mistake."""
    rules = set()
    for command in options.commands:
        found = problems(options.raftlab, command, module, None)
        if found is None:
            sys.exit(f"`raftlab {command}` gives no result without a planted mistake; try it in the solution's folder")
        rules |= {problem["rule"] for problem in found}
    return rules


def search(options: argparse.Namespace, module: Path, known: set[str]) -> Record:
    new: list[Record] = []
    for command in options.commands:
        found = problems(options.raftlab, command, module, options.timeout)
        if found is None:
            return {"result": "no report", "command": command}
        new = [problem for problem in found if problem["rule"] not in known]
        if errors := [problem for problem in new if problem["rank"] != "warning"]:
            tests = sorted({test for error in errors for test in error["tests"] + error["fails"]})
            return {"result": "found", "command": command, "rules": [error["rule"] for error in errors], "tests": tests}
    return {"result": "survives", "warnings": [warning["rule"] for warning in new]}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("raftlab", type=lambda path: Path(path).resolve())
    parser.add_argument("module", type=Path, help="the folder with go.mod")
    parser.add_argument("package", help="such as raft1")
    parser.add_argument("commands", nargs="+", help="raftlab's arguments, in quotes")
    parser.add_argument("-n", type=int, default=40, help="the number of mistakes")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--timeout", type=int, default=180, help="seconds for each command")
    options = parser.parse_args()

    with tempfile.TemporaryDirectory() as scratch:
        module = Path(scratch) / "src"
        shutil.copytree(options.module, module, ignore=shutil.ignore_patterns("raftlab-runs", ".git"))
        known = own_rules(options, module)
        print(f"the solution's own problems: {sorted(known)}", file=sys.stderr)
        mistakes = [one for one in possible_mistakes(module, options.package) if not MESSAGE.match(one["text"])]
        random.Random(options.seed).shuffle(mistakes)
        for mistake in mistakes[: options.n]:
            file = module / mistake["file"]
            source = file.read_bytes()
            start, end = mistake["bytes"]
            file.write_bytes(source[:start] + mistake["text"].encode() + source[end:])
            print(json.dumps({"mistake": mistake, "was": source[start:end].decode()} | search(options, module, known)), flush=True)
            file.write_bytes(source)


if __name__ == "__main__":
    main()
