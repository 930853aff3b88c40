#!/usr/bin/env python3
"""Applies patches to a crate in Rust, one at a time, and checks whether each report begins in a function that its patch changes.

The patches have the form of those in labs/bugs. docs/design/measurements.md describes the method.
"""

import argparse
import difflib
import json
import re
import subprocess
from collections import Counter
from pathlib import Path


def function_around(lines: list[str], position: int) -> str:
    """Returns the name of the function around a line, in a file that rustfmt has formatted."""
    for start in range(min(position, len(lines) - 1), -1, -1):
        if found := re.match(r"( *)[\w() ]*\bfn (\w+)", lines[start]):
            has_ended = found[1] + "}" in lines[start:position]
            return "" if has_ended else found[2]
    return ""


def changed_functions(old: str, new: str) -> set[str]:
    lines = new.splitlines()
    changes = difflib.SequenceMatcher(
        None, old.splitlines(), lines, autojunk=False
    ).get_opcodes()
    positions = [
        position
        for kind, _, _, start, end in changes
        if kind != "equal"
        for position in range(start, max(end, start + 1))
    ]
    return {function_around(lines, position) for position in positions} - {""}


def check(patch: Path, options: argparse.Namespace) -> tuple[str, str]:
    """Returns the verdict for a patch, and its details."""
    text = patch.read_text()
    originals = {
        file: file.read_text() for file in (options.crate / "src").rglob("*.rs")
    }
    tests = re.findall(r"(?m)^where: (.*)", text)[0].replace(",", " ").split()
    command = [
        "timeout",
        "--foreground",
        "-s",
        "INT",
        str(options.timeout),
        options.raftlab,
        "test",
        *tests,
        "-n",
        str(options.runs),
        "-j",
        "1",
    ]
    command += [
        "--fail-fast",
        "--stop-at-error",
        "--traces",
        "none",
        "--message-format",
        "json",
    ]
    try:
        in_crate = re.sub(r"(?m)^(---|\+\+\+) \S*/src/", r"\1 src/", text)
        subprocess.run(
            ["patch", "-sp0", "--no-backup-if-mismatch"],
            input=in_crate,
            text=True,
            cwd=options.crate,
            check=True,
        )
        changed = {
            (file, name)
            for file, old in originals.items()
            for name in changed_functions(old, file.read_text())
        }
        ended = subprocess.run(
            command, cwd=options.crate, capture_output=True, text=True, check=False
        )
    finally:
        for file, old in originals.items():
            file.write_text(old)
    (options.reports / f"{patch.stem}.txt").write_text(ended.stderr)
    summary = json.loads((ended.stdout or "{}").splitlines()[-1])
    if "problems" not in summary:
        return "no result", ""
    errors = [
        problem for problem in summary["problems"] if problem["rank"] != "warning"
    ]
    if not errors:
        return "not found", ""
    details = (
        f"{errors[0]['rule']}; changed: {' '.join(sorted(name for _, name in changed))}"
    )
    if not errors[0]["locations"]:
        return "no line", details
    first = errors[0]["locations"][0]
    details += f"; reported: {first['function']}"
    if (options.crate / first["file"], first["function"]) in changed:
        return "right", details
    return "underlined elsewhere" if first["wrong"] else "elsewhere", details


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("raftlab", type=lambda path: Path(path).resolve())
    parser.add_argument(
        "crate",
        type=Path,
        help="a crate from `raftlab new --solution`; it is edited while this runs",
    )
    parser.add_argument("patches", type=Path, nargs="+")
    parser.add_argument(
        "--reports",
        type=Path,
        required=True,
        help="folder for the report of each patch",
    )
    parser.add_argument(
        "--runs", type=int, default=30, help="maximum number of runs of each test"
    )
    parser.add_argument(
        "--timeout", type=int, default=60, help="seconds for each patch"
    )
    options = parser.parse_args()
    options.reports.mkdir(exist_ok=True)
    verdicts: Counter[str] = Counter()
    for patch in options.patches:
        verdict, details = check(patch, options)
        verdicts[verdict] += 1
        print(f"{patch.stem}: {verdict}; {details}", flush=True)
    print(dict(verdicts))


if __name__ == "__main__":
    main()
