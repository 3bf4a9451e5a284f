# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""`make test-all [PARTS="NAME ..."]`: every check, in parts.

A part that has passed on the same files is not run again, so repeating the command resumes it. The exit code
is 1 if a requested part failed, and 2 if one of them, or a test in it, did not run.
"""

import dataclasses
import json
import os
import sys
from collections.abc import Sequence
from pathlib import Path

from testbed import conda
from testbed.artifacts import content_key
from tools import stages
from tools.environment import ROOT, list_checkout_files
from tools.stages import FAILED, OUTPUT, PASSED, Result, Stage

RESULTS = OUTPUT / "all"
BEYOND_THE_GATE = (
    "property tests with more examples and new seeds, the ansible-core matrix, the cluster tests without the"
    " mark `core`, each role alone, older Kubernetes versions, random faults, and real servers"
)


def list_parts() -> list[Stage]:
    """Return all parts in the order in which they run."""
    folders = sorted({path.parent for path in (ROOT / "tests/integration").glob("*/test_*.py")})
    return [
        *map(Stage, ("lint", "unit", "sanity", "package", "docs", "testbed-checks", "matrix")),
        *(Stage(each.name, f"integration TESTS={each.relative_to(ROOT)}") for each in folders),
        *map(Stage, ("molecule", "chaos", "nodes", "kubernetes", "real")),
    ]


def find_missing_input(name: str) -> str:
    """Return why a part cannot run on this machine; empty if it can."""
    if name == "real" and not os.environ.get("SERVER"):
        return "it needs SERVER=PATH"
    if name == "kubernetes" and not conda.has_micromamba():
        return "it needs micromamba"
    return ""


def hash_checkout() -> str:
    """Return a digest of every file that git tracks or would track."""
    return content_key(ROOT, [ROOT / name for name in list_checkout_files()])


def run_parts(parts: Sequence[Stage], requested: Sequence[str], folder: Path, digest: str) -> list[Result]:
    """Run the requested parts that have not passed yet. Return the newest result of every part."""
    results = []
    for part in parts:
        path = folder / f"{part.name}.json"
        stored = json.loads(path.read_text()) if path.exists() else {}
        result = Result(part.name, why_not_run="it was not requested")
        if stored.get("digest") == digest:
            result = Result(**stored["result"])
        if part.name in requested and result.status != PASSED:
            if missing := find_missing_input(part.name):
                result = Result(part.name, why_not_run=missing)
            else:
                result = stages.run(part, folder, {"THOROUGH": "1", "KILLS": "10"})
                unfinished = path.with_suffix(".tmp")
                unfinished.write_text(json.dumps({"digest": digest, "result": dataclasses.asdict(result)}))
                unfinished.replace(path)
        results.append(result)
    return results


def choose_exit_code(results: Sequence[Result], requested: Sequence[str]) -> int:
    """Return 0 only if every requested part has passed."""
    statuses = {each.status for each in results if each.name in requested}
    if FAILED in statuses:
        return 1
    return 0 if statuses == {PASSED} else 2


def main(arguments: list[str]) -> int:
    """Run the named parts, or all of them; return the exit code."""
    parts = list_parts()
    names = [part.name for part in parts]
    if unknown := sorted(set(arguments) - set(names)):
        print(
            f"test-all: unknown part {', '.join(unknown)}. The parts are: {' '.join(names)}", file=sys.stderr
        )
        return 2
    requested = arguments or names
    was_running = stages.is_cluster_running()
    results = run_parts(parts, requested, RESULTS, hash_checkout())
    if not was_running and stages.is_cluster_running():
        stages.run(Stage("down"), RESULTS, {})
    print("", *stages.format_table(results), sep="\n")
    return choose_exit_code(results, requested)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
