# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""`make test-all [PARTS="NAME ..."] [KEEP=1]`: run every check, in parts.

Checks that have passed on the same inputs are not run again, so repeating the command resumes it. With KEEP,
checks that passed on earlier inputs are also skipped, and the table marks them. The exit code is 1 if
a requested part failed, and 2 if a requested part, or a test in it, did not run.
"""

import dataclasses
import json
import os
import sys
from collections.abc import Callable, Sequence
from pathlib import Path

from tools.environment import ROOT
from tools.suites import inputs
from tools.suites.inputs import TEST_FILES_BY_PART, Digests
from tools.suites.resume import Record, write_atomically
from tools.support import stages
from tools.support.stages import FAILED, OUTPUT, PASSED, Result, Stage

RESULTS = OUTPUT / "all"
BEYOND_THE_GATE = (
    "the other cluster tests, four nodes, each role alone, the archive, the manual, the testbed's own tests,"
    " more examples in property tests, other versions of ansible-core and Kubernetes, random faults, and"
    " real servers"
)
PARTS_THAT_COMPLETE_EVERY_PLAYBOOK = ("integration", "nodes")


def list_parts() -> list[Stage]:
    """Return all parts in the order in which they run."""
    without_cluster = ("lint", "unit", "sanity", "package", "docs", "testbed-lint", "testbed-checks")
    with_cluster = ("matrix", "integration", "molecule", "chaos", "total-loss", "nodes", "kubernetes", "real")
    return list(map(Stage, without_cluster + with_cluster))


def find_missing_input(name: str) -> str:
    """Return why a part cannot run on this machine; empty if it can."""
    if name == "real" and not os.environ.get("SERVER"):
        return "it needs SERVER=PATH"
    return ""


def hash_part(name: str) -> Digests:
    """Return the digests of a part's inputs. A pass on one real server does not count for another."""
    settings = {"real": ("SERVER", "NEXT"), "nodes": ("SERVER",), "total-loss": ("SERVER",)}.get(name, ())
    return inputs.hash_inputs(name, *(os.environ.get(setting, "") for setting in settings))


def run_parts(
    parts: Sequence[Stage],
    requested: Sequence[str],
    folder: Path,
    get_digests: Callable[[str], Digests],
    keeps_earlier: bool = False,
) -> list[Result]:
    """Run the requested parts that have not passed yet. Return the newest result of every part."""
    results = []
    for part in parts:
        record = Record(folder / part.name, get_digests(part.name), keeps_earlier)
        result = _read_result(record)
        may_have_new_tests = part.name in TEST_FILES_BY_PART and result.is_from_earlier_files
        if part.name in requested and (result.status != PASSED or may_have_new_tests):
            missing = find_missing_input(part.name)
            result = Result(part.name, why_not_run=missing) if missing else _run_part(part, record)
        results.append(result)
    return results


def _read_result(record: Record) -> Result:
    path = record.stem.with_suffix(".json")
    if path.exists():
        stored = json.loads(path.read_text())
        result = Result(**stored["result"])
        result.is_from_earlier_files |= stored["digest"] != record.digests.whole
        if record.keeps_earlier or not result.is_from_earlier_files:
            return result
    return _count_recorded_tests(Result(record.stem.name, why_not_run="it was not requested"), record)


def _run_part(part: Stage, record: Record) -> Result:
    path = record.stem.with_suffix(".json")
    path.unlink(missing_ok=True)  # a killed run must not leave the result of the run before it
    variables = {
        "THOROUGH": "1",
        "KILLS": "10",
        "PC_TESTBED_COMPILE": os.environ.get("PC_TESTBED_COMPILE", "1"),
    }
    if part.name in TEST_FILES_BY_PART:
        playbook_log = record.stem.with_suffix(".playbooks")  # the tests add each playbook that they complete
        if not record.read_passes():
            playbook_log.unlink(missing_ok=True)
        variables["PLAYBOOK_LOG"] = str(playbook_log)
        # The user's pytest options may select tests here, because the record counts the others as not run.
        variables |= record.to_environment() | {"PYTEST_ADDOPTS": os.environ.get("PYTEST_ADDOPTS", "")}
    result = _count_recorded_tests(stages.run(part, path.parent, variables), record)
    write_atomically(path, json.dumps({"digest": record.digests.whole, "result": dataclasses.asdict(result)}))
    return result


def _count_recorded_tests(result: Result, record: Record) -> Result:
    """Return the result with the tests of earlier runs counted, and those that no run has reached."""
    if not (tests := record.read_tests()):
        return result
    passed = tests & record.read_passes()
    on_present_files = dataclasses.replace(record, keeps_earlier=False).read_passes()
    not_run_count = (
        len(tests - passed) - len(result.failed) - len(result.skipped) - len(result.not_applicable)
    )
    return dataclasses.replace(
        result,
        passed=len(passed),
        why_not_run=f"{not_run_count} of its {len(tests)} tests" if not_run_count > 0 else result.why_not_run,
        is_from_earlier_files=not passed <= on_present_files,
    )


def check_playbooks(folder: Path) -> Result:
    """Fail for each playbook that no test has run to its end against the cluster."""
    completed = {name for log in folder.glob("*.playbooks") for name in log.read_text().split()}
    playbooks = {path.stem for path in (ROOT / "playbooks").glob("*.yml")}
    missing = [f"no test completed the playbook {name}" for name in sorted(playbooks - completed)]
    return Result("every playbook", 0, passed=len(playbooks & completed), failed=missing)


def choose_exit_code(results: Sequence[Result], requested: Sequence[str]) -> int:
    """Return 0 only if every requested part has passed."""
    statuses = {result.status for result in results if result.name in requested}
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
    results = run_parts(parts, requested, RESULTS, hash_part, bool(os.environ.get("KEEP")))
    if all(
        result.status == PASSED for result in results if result.name in PARTS_THAT_COMPLETE_EVERY_PLAYBOOK
    ):
        results.append(check_playbooks(RESULTS))
        requested = [*requested, results[-1].name]
    if not was_running and stages.is_cluster_running():
        stages.run(Stage("down"), RESULTS, {})
    print("", *stages.format_table(results), sep="\n")
    return choose_exit_code(results, requested)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
