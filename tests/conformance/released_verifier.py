"""Checks that a released verifier is cautious about what it does not know.

Usage: `python3 tests/conformance/released_verifier.py COMMIT`. The Python verifier of that commit is taken from the
git history and answers today's vectors. 22be789 must never present a hospital's record as the manufacturer's, and
6fa3dd4 must never accept a pack whose recall a hospital has reported. ebfe16b must give today's verdicts under rules
version 5.

With a second argument, it answers the cases in that file instead. Each has a node's proof and the expected `overall`.
"""

from __future__ import annotations

import importlib
import json
import subprocess
import sys
import tempfile
from collections.abc import Callable
from pathlib import Path
from typing import Any

REPOSITORY = Path(__file__).resolve().parents[2]
# For each commit: the folder of its verifier, the start of the cases' names, and their files.
RELEASES = {
    "22be789": ("tests/python", "recorded/", ("verify.json", "settle.json", "bucket.json", "bundle.json")),
    "6fa3dd4": ("tests/conformance/python", "reported/", ("verify.json",)),
    "ebfe16b": ("tests/conformance/python", "listed/", ("verify.json",)),
}


def extract(commit: str, folder: str) -> None:
    """Writes the commit's Python verifier into `folder`."""
    git = ["git", "-C", str(REPOSITORY), "archive", f"{commit}:{RELEASES[commit][0]}"]
    archive = subprocess.run(git, check=True, stdout=subprocess.PIPE).stdout
    subprocess.run(["tar", "-x", "-C", folder], check=True, input=archive)


def is_cautious(answer: dict[str, Any], *, may_name_issuer: bool) -> bool:
    """Returns true if the answer does not accept the pack, and names no issuer unless it may."""
    verdict = answer.get("verdict", answer)
    has_issuer = verdict["axes"]["issuer"] is not None or answer.get("issuer") is not None
    return verdict["overall"] in ("cannot-tell", "do-not-use") and (may_name_issuer or not has_issuer)


def check_recorded(verify: Callable[[dict[str, Any]], dict[str, Any]], file: str) -> int:
    """Prints the cases with another result, and returns the exit status."""
    cases = json.loads(Path(file).read_text(encoding="utf-8"))
    wrong = [(case["scan"], answer) for case in cases if (answer := verify(case))["overall"] != case["overall"]]
    print(*wrong, sep="\n")
    return 1 if wrong or not cases else 0


def main(commit: str, cases_file: str | None = None) -> int:
    with tempfile.TemporaryDirectory() as folder:
        extract(commit, folder)
        sys.path.insert(0, folder)
        answers = importlib.import_module("cases").ANSWERS
    if cases_file:
        return check_recorded(answers["verify.json"], cases_file)
    passed = failed = 0
    _, prefix, files = RELEASES[commit]
    for file in files:
        cases = json.loads((REPOSITORY / "tests/vectors" / file).read_text(encoding="utf-8"))["cases"]
        recorded = [case for case in cases if case["name"].startswith(prefix)]
        if not recorded:
            sys.exit(f"{file} has no case named {prefix}")
        for case in recorded:
            answer = answers[file](case)
            if prefix == "listed/":
                is_right = answer == case["expect"]
            else:
                is_right = is_cautious(answer, may_name_issuer=prefix == "reported/")
            if is_right:
                passed += 1
            else:
                failed += 1
                print(f"{case['name']}: {answer}")
    print(f"{passed} passed, {failed} failed")
    return 1 if failed else 0


if __name__ == "__main__":
    if len(sys.argv) not in (2, 3):
        sys.exit("usage: released_verifier.py COMMIT [CASES]")
    sys.exit(main(*sys.argv[1:]))
