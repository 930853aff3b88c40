#!/usr/bin/env python3
"""Grades a submission in Classroom 50. Copy this file to `autograders/ASSIGNMENT/autograder.py`.

Classroom 50's runner starts it in the student's checkout. Environment variables identify the submission. After exit
code 0, the runner collects `result.json`, and uses `release-body.md` as the text of the release. Students can read
both, and the job's log, so raftlab does not mention hidden tests there.

This folder must also contain `lab.toml`, which defines the tests, and can contain the course's repository as `skeleton`.
Classroom 50 publishes this folder, so put nothing secret into it: students can read the hidden tests in `lab.toml`. Tests
with secret seeds get new ones for each submission. To keep tests secret, grade the clones with `raftlab grade` instead.

Set RAFTLAB to the repository of raftlab, or to a folder with it.
"""

import os
import shutil
import subprocess
from pathlib import Path

RAFTLAB = os.environ.get("RAFTLAB", "https://github.com/OWNER/raftlab")

# With another version of Go, the same seeds play other runs.
GO = os.environ.get("GO", "1.27.3")

# The runner stops after 15 minutes, which include the compilation of raftlab.
TIME_BUDGET = os.environ.get("TIME_BUDGET", "6m")


def run(*command):
    """Runs a command. Any exit code except 0 means that nothing was graded, so the script ends."""
    subprocess.run([str(word) for word in command], check=True)


def main():
    here, submission = Path(__file__).resolve().parent, Path.cwd()
    sources = Path(RAFTLAB)
    if not sources.is_dir():
        sources = here / "raftlab"
        if not sources.is_dir():
            run("git", "clone", "--quiet", "--depth", "1", RAFTLAB, sources)
    if shutil.which("raftlab") is None:
        run("cargo", "install", "--quiet", "--locked", "--path", sources, "--features", "grade")
    if any(submission.rglob("*.go")):
        goroot = subprocess.check_output(["bash", sources / "ci/go.sh", GO, here / "go"], text=True).strip()
        os.environ["PATH"] = f"{goroot}/bin{os.pathsep}{os.environ['PATH']}"
        os.environ.pop("GOROOT", None)
    grades = here / "grades"
    skeleton = ["--skeleton", here / "skeleton"] if (here / "skeleton").is_dir() else []
    run("raftlab", "grade", submission, "--lab", here / "lab.toml", *skeleton, "--time-budget", TIME_BUDGET,
        "--raftlab", sources, "--out", grades, "--classroom", "result.json")
    shutil.copy(grades / submission.name / "feedback.md", "release-body.md")


if __name__ == "__main__":
    main()
