"""Sums up the output of plant.py.

Usage: python3 benches/mutants/score.py results.jsonl...
"""

import fileinput
import json
from typing import Any

Record = dict[str, Any]


def is_right(location: Record, case: Record) -> bool:
    """Returns whether a location is in a function with a planted mistake."""
    for mistake in case["mistakes"]:
        first, last = mistake["function_lines"]
        if location["file"] == mistake["file"] and first <= location["line"] <= last:
            return True
    return False


def is_among_first(count: int, case: Record) -> bool:
    return any(is_right(location, case) for location in case["problems"][0]["locations"][:count])


def underlined(case: Record) -> list[Record]:
    firsts = [location for problem in case["problems"] for location in problem["locations"][:1]]
    # Releases without this key underline every first location.
    return [location for location in firsts if location.get("wrong", True)]


def show(title: str, results: list[bool]) -> None:
    if results:
        print(f"{title}: {sum(results)} of {len(results)} ({sum(results) / len(results):.0%})")


def main() -> None:
    with fileinput.input() as lines:
        cases = [json.loads(line) for line in lines]
    show("too slow, or does not compile", [case["problems"] is None for case in cases])
    show("no error", [case["problems"] == [] for case in cases])
    singles = [case for case in cases if case["problems"]]
    show("first location in the right function", [is_among_first(1, case) for case in singles])
    show("one of the first three", [is_among_first(3, case) for case in singles])
    show("right among the underlined lines", [is_right(line, case) for case in singles for line in underlined(case)])
    show("several reports", [len(case["problems"]) > 1 for case in singles])


if __name__ == "__main__":
    main()
