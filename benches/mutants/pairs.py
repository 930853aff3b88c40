"""Checks that a mistake which raftlab locates alone keeps its function beside a second mistake, or beside a harmless habit.

Usage: python3 benches/mutants/pairs.py RAFTLAB labs/go2026/src services.jsonl --others raft.jsonl --habits tests/golang/*.toml

Both files are outputs of plant.py for this solution. The exit code is 1 if a mistake has lost its function.
"""

import argparse
import json
import random
import shutil
import sys
import tempfile
from collections import Counter
from pathlib import Path

import tomllib
from plant import Bench, Record
from score import is_among_first

# A planted mistake changes the number of instructions, so the same finding can come a little earlier or later.
SAME_TIME_US = 5_000
HABIT_SHARE = 1 / 3


def reported(files: list[Path]) -> list[Record]:
    return [case for file in files for case in map(json.loads, file.read_text().splitlines()) if case["problems"]]


def function_of(place: Record) -> tuple[str, str]:
    return place["file"], place["function"]


def has_effect(pair: Record, without: Record, rules: set[str]) -> bool:
    """Returns whether the first mistake still breaks one of its `rules`, where its partner alone does not."""

    def is_same(one: Record, other: Record) -> bool:
        return bool(one["rule"] == other["rule"] and abs((one["at_us"] or 0) - (other["at_us"] or 0)) <= SAME_TIME_US)

    own = [finding for finding in pair["findings"] if finding["rule"] in rules]
    return any(not any(is_same(finding, other) for other in without.get("findings", [])) for finding in own)


def judge(bench: Bench, first: Record, partner: Record) -> Record:
    lead = first["problems"][0]
    rules = {lead["rule"], *lead["also"], *lead["causes"]}
    bench.rules = first["rules"]
    bench.tests = [min((one for one in first["findings"] if one["rule"] == lead["rule"]), key=lambda one: one["at_us"] or 0)["test"]]
    mistakes, edits = partner.get("mistakes", []), partner.get("edits", [])
    pair = bench.plant(first["mistakes"] + mistakes, edits) | {"habit": partner.get("name")}
    if pair["problems"] is None:
        return pair | {"result": "no run"}
    functions = [function_of(location) for problem in pair["problems"] for location in problem["locations"][:1]]
    if function_of(first["mistakes"][0]) in functions:
        return pair | {"result": "kept"}
    is_lost = has_effect(pair, {}, rules) and has_effect(pair, bench.plant(mistakes, edits), rules)
    return pair | {"result": "lost" if is_lost else "no effect"}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("raftlab", type=Path)
    parser.add_argument("module", type=Path, help="the folder with go.mod")
    parser.add_argument("singles", type=Path, help="the first mistakes; they also serve as second ones")
    parser.add_argument("--others", type=Path, nargs="*", default=[], help="further second mistakes")
    parser.add_argument("--habits", type=Path, nargs="*", default=[])
    parser.add_argument("-n", type=int, default=50, help="the number of pairs in which the first mistake takes effect")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--timeout", type=int, default=40, help="seconds for each run")
    options = parser.parse_args()

    firsts = [case for case in reported([options.singles]) if is_among_first(1, case)]
    if not firsts:
        parser.error(f"raftlab has located no mistake of {options.singles}; plant more")
    seconds = reported([options.singles, *options.others])
    habits = [habit | {"name": name} for file in options.habits for name, habit in tomllib.loads(file.read_text()).items()]
    draw = random.Random(options.seed)
    with_mistake = [(one, other) for one in firsts for other in seconds if function_of(one["mistakes"][0]) != function_of(other["mistakes"][0])]
    # The further file of a habit belongs to one reference.
    with_habit = [(one, habit) for one in firsts for habit in habits if "file" not in habit]
    results: Counter[str] = Counter()
    with tempfile.TemporaryDirectory() as scratch:
        module = shutil.copytree(options.module, Path(scratch) / "src", ignore=shutil.ignore_patterns("raftlab-runs", ".git"))
        bench = Bench(options.raftlab.resolve(), module, [], options.timeout)
        while (with_mistake or with_habit) and results["kept"] + results["lost"] < options.n:
            pool = (with_habit if draw.random() < HABIT_SHARE else with_mistake) or with_habit or with_mistake
            pair = judge(bench, *pool.pop(draw.randrange(len(pool))))
            results[pair["result"]] += 1
            print(json.dumps(pair), flush=True)
    print(", ".join(f"{result}: {count}" for result, count in sorted(results.items())), file=sys.stderr)
    sys.exit(results["lost"] > 0)


if __name__ == "__main__":
    main()
