"""Compares how often the tests of Go solutions fail with their own `go test`, and in raftlab. Linux only.

Usage: python3 benches/agreement.py --results FILE [--raftlab RAFTLAB] [FOLDER...]

A FOLDER is a package with tests, such as src/kvraft, or a solution, which stands for its Raft. Without one, all
packages in FILE are compared. FILE keeps every run, also after Ctrl-C, and only missing runs are made. A change of a
solution discards its runs, and each build of raftlab has its own. The exit code is 1 if the two disagree.

The tests run in a copy of the solution, without `go vet`. They use real timers, so give them an idle machine, or a
priority with --nice. raftlab gives the course's verdict alone, which ignores data races even with --race.
"""

import argparse
import fcntl
import hashlib
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections import defaultdict
from contextlib import suppress
from dataclasses import asdict, dataclass, field
from math import comb
from pathlib import Path
from typing import Any

# The figures: a test counts as failing from this rate on, and raftlab has this many runs to fail it.
OFTEN, WITHIN, GOAL = 1 / 3, 20, 0.9
# Rates that differ with a smaller p-value get more runs in raftlab.
DOUBTFUL = 0.2
# The cores that a test is assumed to use until it has run.
UNKNOWN_LOAD = 0.05
MOST_MEMORY = 4 << 30
PIPE_SIZE = 1 << 20
REASON = re.compile(r"(?m)^\s+\w+\.go:\d+: .*|^(?:panic|fatal error|Fatal): .*|apply error.*|WARNING: DATA RACE")


@dataclass
class Test:
    """The runs of one test. Each is the reason why it has failed, or empty if it has passed."""

    go: list[str] = field(default_factory=list)
    cpu: float = 0.0
    wall: float = 0.0
    raftlab: dict[str, list[str]] = field(default_factory=dict)


@dataclass
class Package:
    folder: Path
    race: bool
    digest: str
    tests: dict[str, Test] = field(default_factory=dict)

    def __str__(self) -> str:
        return os.path.relpath(self.folder) + " -race" * self.race

    def selected(self, pattern: str) -> dict[str, Test]:
        return {name: test for name, test in self.tests.items() if re.search(pattern, name)}


class Results:
    def __init__(self, file: Path) -> None:
        self.file = file
        self.packages = [
            Package(Path(it["folder"]), it["race"], it["digest"], {name: Test(**t) for name, t in it["tests"].items()})
            for it in (json.loads(file.read_text()) if file.exists() else [])
        ]

    def package(self, folder: Path, race: bool) -> Package:
        sources = sorted(file for file in root_of(folder).rglob("*.go") if file.is_file())
        digest = hashlib.sha256(b"\0".join(file.read_bytes() for file in sources)).hexdigest()
        package = next((it for it in self.packages if (it.folder, it.race) == (folder, race)), None)
        if package is None:
            self.packages.append(package := Package(folder, race, digest))
        elif package.digest != digest:
            say(f"{package} has changed, so its runs are discarded")
            package.digest, package.tests = digest, {}
        return package

    def save(self) -> None:
        draft = self.file.with_name(self.file.name + ".new")
        draft.write_text(json.dumps([asdict(package) for package in self.packages], default=str))
        draft.replace(self.file)


def say(text: str) -> None:
    print(time.strftime("%H:%M:%S"), text, file=sys.stderr, flush=True)


def failed(runs: list[str]) -> int:
    return sum(map(bool, runs))


def fails_often(runs: list[str]) -> bool:
    return any(runs) and failed(runs) / len(runs) >= OFTEN


def fisher(first: list[str], second: list[str]) -> float:
    """Returns the two-sided p-value of Fisher's exact test for equal rates of failure."""
    failures = failed(first) + failed(second)
    ways = [comb(len(first), k) * comb(len(second), failures - k) for k in range(failures + 1)]
    return sum(count for count in ways if count <= ways[failed(first)]) / sum(ways)


def root_of(package: Path) -> Path:
    """Returns the folder with all labs."""
    marks = ("go.mod", "labrpc")
    return next((it for it in package.parents if any((it / mark).exists() for mark in marks)), package.parent)


def package_in(folder: Path) -> Path:
    if any(folder.glob("*_test.go")):
        return folder
    found = {file.parent for name in ("raft", "raft1") for file in folder.glob(f"**/{name}/*_test.go")}
    if len(found) != 1:
        sys.exit(f"{folder} has {len(found)} packages with tests of Raft; name the folder of a package")
    return found.pop()


def build(package: Package, scratch: Path) -> Path:
    """Builds the tests in a copy of the solution. Returns their program, which is in the folder where it has to run."""
    # The tester of 2026 looks for its servers below `src`.
    root, home = root_of(package.folder), Path(tempfile.mkdtemp(dir=scratch))
    shutil.copytree(root, home / "src", symlinks=True, ignore=shutil.ignore_patterns(".git", "raftlab-runs"))
    folder, environment = home / "src" / package.folder.relative_to(root), dict(os.environ)
    code = "".join(file.read_text(errors="replace") for file in folder.glob("*.go"))
    if not (root / "go.mod").exists():
        # Relative imports are not allowed within GOPATH.
        environment |= {"GO111MODULE": "off"} | ({} if '"../' in code else {"GOPATH": str(home)})

    def go(command: str, *arguments: str | Path) -> None:
        flags = ["-race"] if package.race else []
        subprocess.run(["go", command, *flags, *arguments], cwd=folder, env=environment, check=True)

    go("test", "-c", "-vet=off", "-o", folder / "agreement.test")
    for server in (home / "src/main").glob("*d.go"):
        if f'"{server.stem}"' in code:
            go("build", "-o", server.with_suffix(""), server)
    return folder / "agreement.test"


class Run:
    """One run of `go test`. It has a session of its own, which contains the processes of its servers."""

    def __init__(self, package: Package, name: str, program: Path, nice: int, expected: float) -> None:
        self.package, self.name, self.expected = package, name, expected
        self.began = self.measured = time.monotonic()
        self.load, self.memory, self.tail = 0.0, 0, b""
        self.seconds: dict[int, float] = {}
        self.output, writer = os.pipe()
        os.set_blocking(self.output, False)
        # A large pipe lets a solution print without waiting for this script.
        with suppress(PermissionError):
            fcntl.fcntl(writer, fcntl.F_SETPIPE_SZ, PIPE_SIZE)
        self.process = subprocess.Popen(
            ["nice", "-n", str(nice), program, f"-test.run=^{name}$"],
            cwd=program.parent,
            env=os.environ | {"TMPDIR": str(program.parent)},
            stdin=subprocess.DEVNULL,
            stdout=writer,
            stderr=writer,
            start_new_session=True,
        )
        os.close(writer)

    def measure(self, processes: dict[int, tuple[float, int]]) -> None:
        before, now = sum(self.seconds.values()), time.monotonic()
        self.seconds |= {pid: seconds for pid, (seconds, _) in processes.items()}
        self.load = (sum(self.seconds.values()) - before) / max(now - self.measured, 1)
        self.measured, self.memory = now, sum(memory for _, memory in processes.values())

    def outcome(self, timeout: float) -> str | None:
        """Returns why the run has failed, an empty text if it has passed, and None if it goes on."""
        status = self.process.poll()
        with suppress(BlockingIOError):
            self.tail = (self.tail + os.read(self.output, PIPE_SIZE))[-(1 << 16) :]
        if status is None:
            if self.memory > MOST_MEMORY:
                return "out of memory"
            return "timeout" if time.monotonic() - self.began > timeout else None
        if status == 0:
            return ""
        text = self.tail.decode(errors="replace").strip()
        reason = REASON.search(text)
        # `log.Fatal` leaves nothing but its line.
        return (reason[0].strip() if reason else f"exit code {status} after: " + text.rpartition("\n")[2])[:120]

    def end(self) -> None:
        with suppress(ProcessLookupError):
            os.killpg(self.process.pid, signal.SIGKILL)
        self.process.wait()
        os.close(self.output)


def measure(runs: list[Run]) -> None:
    sessions: dict[int, dict[int, tuple[float, int]]] = defaultdict(dict)
    for file in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):
            fields = (file / "stat").read_bytes().rsplit(b")", 1)[1].split()
            seconds = (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")
            sessions[int(fields[3])][int(file.name)] = (seconds, int(fields[21]) * os.sysconf("SC_PAGESIZE"))
    for run in runs:
        run.measure(sessions[run.process.pid])


def missing(packages: list[Package], runs: list[Run], options: argparse.Namespace) -> list[tuple[Package, str]]:
    """Returns the runs of `go test` that have yet to start, those of tests with few runs first."""
    wanted = []
    for package in packages:
        for name, test in package.selected(options.tests).items():
            begun = len(test.go) + sum(run.package is package and run.name == name for run in runs)
            goal = max(options.go_runs, options.flaky_runs if 0 < failed(test.go) < len(test.go) else 0)
            wanted += [(number, package, name) for number in range(begun, goal)]
    return [(package, name) for _, package, name in sorted(wanted, key=lambda it: it[0])]


def run_go(results: Results, packages: list[Package], scratch: Path, options: argparse.Namespace) -> None:
    programs = {}
    for package in packages:
        if options.go_runs and not package.tests or missing([package], [], options):
            say(f"building {package}")
            program = programs[package.folder] = build(package, scratch)
            listed = subprocess.check_output([program, "-test.list=^Test"], cwd=program.parent, text=True)
            for name in re.findall(r"^Test\w+$", listed, re.MULTILINE):
                package.tests.setdefault(name, Test())
    runs: list[Run] = []
    done, measured, shown = 0, 0.0, 0.0
    try:
        while (waiting := missing(packages, runs, options)) or runs:
            load = sum(max(run.load, run.expected) for run in runs)
            if waiting and len(runs) < options.jobs:
                package, name = waiting[0]
                test = package.tests[name]
                expected = test.cpu / test.wall if test.wall else UNKNOWN_LOAD
                # A test that needs all the load must not wait until the last sleeping one has ended.
                if load + min(expected, options.load / 2) <= options.load:
                    runs.append(Run(package, name, programs[package.folder], options.nice, expected))
            time.sleep(0.1)
            if (now := time.monotonic()) > measured + 1:
                measured = now
                measure(runs)
            for run in list(runs):
                if (outcome := run.outcome(options.timeout)) is not None:
                    runs.remove(run)
                    run.end()
                    test = run.package.tests[run.name]
                    test.go.append(outcome)
                    test.cpu, test.wall = test.cpu + sum(run.seconds.values()), test.wall + now - run.began
                    done += 1
                    results.save()
                    if outcome:
                        say(f"{run.package} {run.name}: {outcome}")
            if now > shown + 30:
                shown, cores = now, sum(run.load for run in runs)
                say(f"go test: {done} done, {len(runs)} running on {cores:.1f} cores, {len(waiting)} waiting")
    finally:
        for run in runs:
            run.end()


def is_settled(go: list[str], own: list[str]) -> bool:
    """Returns whether more runs in raftlab would hardly change the report."""
    is_missed = fails_often(go) and not any(own)
    is_accused = any(own) and not any(go)
    return not is_missed and not is_accused and fisher(go, own) >= DOUBTFUL


def play(package: Package, tests: dict[str, list[str]], count: int, scratch: Path, options: argparse.Namespace) -> None:
    """Adds runs to tests that have equally many. Their number selects the seed, so that no run counts twice."""
    seed = 0x5EED + len(next(iter(tests.values())))
    out = Path(tempfile.mkdtemp(dir=scratch))
    command = [options.raftlab, "test", *tests, "-n", str(count), "--seed", str(seed), "-j", str(options.raftlab_jobs)]
    command += ["--rules", "none", "--verdict-only", "--traces", "none", "--message-format", "json", "--quiet"]
    command += ["--out", str(out / "runs")]
    events: list[dict[str, Any]] = []
    with (
        (out / "messages").open("wb") as messages,
        subprocess.Popen(command, cwd=root_of(package.folder), stdout=subprocess.PIPE, stderr=messages) as process,
    ):
        try:
            for event in map(json.loads, process.stdout or []):
                if event["type"] == "run":
                    events.append(event)
        except KeyboardInterrupt:
            process.terminate()
            raise
        finally:
            for event in sorted(events, key=lambda event: int(event["iteration"])):
                failure = event.get("failure") or {}
                reason = next(iter(failure.get("evidence", [])), event["outcome"])[:120]
                tests[f"{event['part']}/{event['test']}"].append("" if event["checks_met"] else reason)
    text = (out / "messages").read_text(errors="replace")
    for line in re.findall(r".*tests? of yours.*", text):
        say(f"{package}: {line}")
    if process.returncode not in (0, 1) or not events:
        raise subprocess.CalledProcessError(process.returncode, command, stderr=text[-2000:])


def run_raftlab(results: Results, package: Package, version: str, scratch: Path, options: argparse.Namespace) -> None:
    listed = subprocess.check_output([options.raftlab, "list"], cwd=root_of(package.folder), text=True)
    names = {course: own for own, course in re.findall(r"^\s+(\S+/\S+)\s+(Test\w+)\s", listed, re.MULTILINE)}
    tests = {names[name]: test for name, test in package.selected(options.tests).items() if name in names and test.go}
    while True:
        unsettled: dict[int, dict[str, list[str]]] = defaultdict(dict)
        for name, test in tests.items():
            own = test.raftlab.setdefault(version, [])
            if len(own) < options.raftlab_runs and not (0 < options.settle <= len(own) and is_settled(test.go, own)):
                unsettled[len(own)][name] = own
        if not unsettled:
            return
        made = min(unsettled)
        goal = min(options.raftlab_runs, max(options.settle, 2 * made) if options.settle else options.raftlab_runs)
        say(f"raftlab: {package}, runs {made + 1} to {goal} of {len(unsettled[made])} tests")
        play(package, unsettled[made], goal - made, scratch, options)
        results.save()


def report(packages: list[Package], version: str, options: argparse.Namespace) -> bool:
    """Prints the tests that have failed anywhere, and the figures. Returns whether the two agree."""
    pairs, alone = [], 0
    for package in packages:
        tests = package.selected(options.tests)
        print(f"\n{package}: {len(tests)} tests, {sum(len(test.go) for test in tests.values())} runs of go test")
        for name, test in tests.items():
            go, own = test.go, test.raftlab.get(version, [])
            if go and own:
                pairs.append((go, own))
            elif version:
                alone += 1
                print(f"  {name}: not compared")
            if any(go) or any(own):
                line, p = f"  {name}: go test fails {failed(go)}/{len(go)}", fisher(go, own)
                if own:
                    line += f", raftlab {failed(own)}/{len(own)}, p = {p:.2g}" + "  DIFFERENT" * (p < options.alpha)
                    line += "  FALSE ALARM" * is_false_alarm(go, own) + "  MISSED" * is_miss(go, own)
                print(line)
                for side, runs in (("go test", go), ("raftlab", own)):
                    if any(runs):
                        print(f"      {side}: {max(filter(None, runs), key=runs.count)}")
    if not version:
        return True
    different = sum(fisher(*pair) < options.alpha for pair in pairs)
    passing, alarms = sum(not any(go) for go, _ in pairs), sum(is_false_alarm(*pair) for pair in pairs)
    failing = sum(fails_often(go) for go, _ in pairs)
    found = failing - sum(is_miss(*pair) for pair in pairs)
    print(f"\n{len(pairs)} tests compared, {alone} not; the rates of {different} differ with p < {options.alpha}")
    print(f"of {passing} tests that always pass go test, {alarms} fail in most runs of raftlab")
    print(f"of {failing} tests that fail go test at least a third of the time, raftlab fails {found}", end="")
    print(f" within {min(WITHIN, options.raftlab_runs or WITHIN)} runs", end="")
    print(f" ({found / failing:.0%})" if failing else "")
    return bool(pairs) and not different and not alarms and found >= GOAL * failing


def is_false_alarm(go: list[str], own: list[str]) -> bool:
    return not any(go) and 2 * failed(own) > len(own)


def is_miss(go: list[str], own: list[str]) -> bool:
    return fails_often(go) and not any(own[:WITHIN])


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("folders", nargs="*", type=Path, metavar="FOLDER")
    parser.add_argument("--results", required=True, type=Path, metavar="FILE", help="the file with all runs")
    parser.add_argument("--raftlab", help="the program; without it, only `go test` runs")
    parser.add_argument("--race", action="store_true", help="build with -race; these runs are kept apart")
    parser.add_argument("--tests", default="", metavar="REGEX", help="only tests whose names in Go match")
    for name, default, text in [
        ("--go-runs", 5, "runs of each test with `go test`"),
        ("--flaky-runs", 10, "the same for a test that has both passed and failed"),
        ("--jobs", 32, "most runs of `go test` at a time"),
        ("--load", 1.0, "cores that they may use before no further one starts"),
        ("--nice", 0, "their niceness"),
        ("--timeout", 150, "seconds after which one has failed; the course allows 120"),
        ("--raftlab-runs", WITHIN, "most runs of each test in raftlab"),
        ("--settle", 5, "runs after which raftlab leaves a test whose rates agree; 0 for never"),
        ("--raftlab-jobs", 1, "threads of raftlab"),
        ("--alpha", 0.05, "p-value below which two rates differ"),
    ]:
        parser.add_argument(name, type=type(default), default=default, metavar="N", help=f"{text} (default {default})")
    options = parser.parse_args()
    if options.jobs < 1 or options.load <= 0:
        parser.error("--jobs and --load must be positive")
    if options.raftlab:
        options.raftlab = os.path.abspath(shutil.which(options.raftlab) or sys.exit(f"cannot run {options.raftlab}"))
    return options


def main() -> int:
    options = arguments()
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    results = Results(options.results)
    folders = [package_in(folder.resolve()) for folder in options.folders]
    folders = folders or [package.folder for package in results.packages if package.race == options.race]
    if not folders or not all(folder.is_dir() for folder in folders):
        sys.exit(f"name a folder: {options.results} has no package, or one that is gone")
    packages = [results.package(folder, options.race) for folder in dict.fromkeys(folders)]
    version = hashlib.sha256(Path(options.raftlab).read_bytes()).hexdigest()[:16] if options.raftlab else ""
    status = 0
    with tempfile.TemporaryDirectory(prefix="agreement-") as scratch:
        try:
            run_go(results, packages, Path(scratch), options)
            for package in packages if version else []:
                try:
                    run_raftlab(results, package, version, Path(scratch), options)
                except subprocess.CalledProcessError as error:
                    say(f"{package}: raftlab has ended with {error.returncode}\n{error.stderr or ''}")
                    status = 3
        except subprocess.CalledProcessError as error:
            say(str(error))
            status = 3
        except KeyboardInterrupt:
            status = 130
        finally:
            results.save()
    agree = report(packages, version, options)
    return status or int(not agree)


if __name__ == "__main__":
    sys.exit(main())
