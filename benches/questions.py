#!/usr/bin/env python3
"""Asks the three questions of `raftlab replay` about one run of each solution in a folder. The exit code is 1 if an answer is wrong.

A copy of each solution prints the request and the term at the beginning of RequestVote. The answers must have the same values, and
the run must keep its digest.
"""

import argparse
import os
import re
import shutil
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import NamedTuple

HANDLER = re.compile(r"^func \((\w+) \*Raft\) RequestVote\((\w+) .*\{", re.M)
TERM = re.compile(r"^\s+(\w*[cC]ur\w*[tT]erm\w*)\s+u?int\d*\b", re.M)


class Answer(NamedTuple):
    text: str
    errors: str
    seconds: float
    megabytes: int


def ask(command: list[str], folder: Path) -> Answer:
    with tempfile.TemporaryFile("w+", errors="replace") as out, tempfile.TemporaryFile("w+", errors="replace") as errors:
        child = subprocess.Popen(command, cwd=folder, stdout=out, stderr=errors)
        _, _, usage = os.wait4(child.pid, 0)
        out.seek(0)
        errors.seek(0)
        return Answer(out.read(), errors.read(), usage.ru_utime + usage.ru_stime, usage.ru_maxrss // 1024)


def add_print(solution: Path) -> tuple[Path, int, str] | None:
    """Returns the handler's file and line, and the field with the term."""
    for file in sorted(solution.glob("**/raft*/*.go")):
        text = file.read_text(errors="replace")
        handler = HANDLER.search(text)
        term = TERM.search("".join(other.read_text(errors="replace") for other in file.parent.glob("raft.go")))
        if handler and term:
            field = f"{handler[1]}.{term[1]}"
            text = f'{text[: handler.end()]} shown.Printf("SHOWN %+v %v\\n", {handler[2]}, {field});{text[handler.end() :]}'
            file.write_text(re.sub(r"^package \w+", r'\g<0>; import shown "fmt"', text, count=1, flags=re.M))
            return file, text.count("\n", 0, handler.end()) + 1, field
    return None


def check(raftlab: Path, solution: Path, test: str, answers: list[Answer]) -> str | None:
    """Returns what is wrong, an empty text if nothing is, or None if the solution cannot be checked."""
    added = add_print(solution)
    if not added:
        return None
    file, line, field = added
    replay = [str(raftlab), "replay", test, "--iteration", "1", "--server", "0"]
    trace = ask(replay, file.parent).text
    printed = re.findall(r"^(\S+) .*SHOWN &?(\{.*\}) (-?\d+)$", trace, re.M)
    if not printed:
        return None
    at, request, _ = printed[-1]
    message = re.findall(r" S0\.\d+ .* (RequestVote#\d+) delivered", trace[: trace.rindex("SHOWN")])[-1]
    questions = [["--line", f"{file.name}:{line}", "--eval", field], ["--code", message], ["--writes", field]]
    own = [ask([*replay, *question, "--all", "--to", at], file.parent) for question in questions]
    answers.extend(own)
    for answer in own:
        if "has kept its digest" not in answer.errors:
            return answer.errors.strip()
    visits, code, changes = (" ".join(answer.text.split()) for answer in own)
    if re.findall(rf"{field} = (-?\d+)", visits) != [term for _, _, term in printed] or request not in visits:
        return "--line differs"
    if request not in code:
        return "--code differs"
    if not {term for _, _, term in printed} <= set(re.findall(r"(?:->|begins as) (-?\d+)", changes)):
        return "--writes differs"
    return ""


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("raftlab", type=Path)
    parser.add_argument("solutions", type=Path, nargs="+")
    parser.add_argument("--test", default="fail-agree")
    options = parser.parse_args()
    answers: list[Answer] = []
    wrong = 0
    for solution in options.solutions:
        with tempfile.TemporaryDirectory() as scratch:
            copy = shutil.copytree(solution, Path(scratch) / "solution", ignore=shutil.ignore_patterns(".git", "raftlab-runs"))
            result = check(options.raftlab.resolve(), copy, options.test, answers)
        wrong += bool(result)
        print(f"{solution.name}: {'left out' if result is None else result or 'ok'}", flush=True)
    if answers:
        seconds = [answer.seconds for answer in answers]
        print(f"{len(answers)} answers: median {statistics.median(seconds):.1f} CPU s, at most {max(seconds):.1f}")
        print(f"at most {max(answer.megabytes for answer in answers)} MB")
    return 1 if wrong or not answers else 0


if __name__ == "__main__":
    sys.exit(main())
