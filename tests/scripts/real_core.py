# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run the core tests on the real servers in the user's cache. A build server calls this after `make test`.

python3 -m tests.scripts.real_core SECONDS      SECONDS: how long the build has run so far

The servers are not part of the project. A server that is missing, or that there is no time to start, is
reported and is not a failure.
"""

import sys
import time
from pathlib import Path

from testbed import cleanup, cluster, paths
from testbed.progress import CommandError
from tests.scripts import real
from tools.support.progress import format_duration
from tools.support.stages import is_cluster_running

SERVERS_FOLDER = paths.CACHE_DIR / "servers"
# Each server, and the optional release that the tests upgrade it to.
SERVERS = {"broker-server-v0.4.11": "broker-server-next", "placement-center-v0.1.28": ""}
SUFFIXES = ("", ".xz", ".tar")  # a binary, a compressed binary, an image archive
BUILD_LIMIT_SECONDS = 90 * 60
# The core tests take less than this fraction of the build time so far, which reflects the machine's speed.
CORE_TIME_FRACTION = 0.5
TEARDOWN_SECONDS = 5 * 60


def find_file(folder: Path, name: str) -> Path | None:
    """Return the file that has this name and one of the suffixes, or None if the folder has none."""
    return next(
        (path for suffix in SUFFIXES if name and (path := folder / f"{name}{suffix}").is_file()), None
    )


def select_servers(folder: Path, used_seconds: float) -> tuple[list[tuple[Path, Path | None]], list[str]]:
    """Return each server to test with its next release, and a report line for everything that is left out."""
    available = {name: path for name in SERVERS if (path := find_file(folder, name))}
    advice = 'See "Real servers" in CONTRIBUTING.md.'
    if not available:
        return [], [f"LEFT OUT: {folder} contains no server ({' or '.join(SERVERS)}). {advice}"]
    if used_seconds * (1 + CORE_TIME_FRACTION) > BUILD_LIMIT_SECONDS - TEARDOWN_SECONDS:
        return [], [
            f"LEFT OUT: the build has used {used_seconds / 60:.0f} minutes of {BUILD_LIMIT_SECONDS // 60}."
        ]
    pairs = [(path, find_file(folder, SERVERS[name])) for name, path in available.items()]
    report = [
        f"{name} LEFT OUT: it is not in {folder}. {advice}" for name in SERVERS if name not in available
    ]
    report += [
        f"{name} is upgraded only to itself: {SERVERS[name]} is not in {folder}."
        for name in available
        if SERVERS[name] and not find_file(folder, SERVERS[name])
    ]
    return pairs, report


def main() -> int:
    """Run the core tests on each available server. Return 1 if any run failed, otherwise 0."""
    used_seconds, started = float(sys.argv[1]), time.monotonic()
    pairs, report = select_servers(SERVERS_FOLDER, used_seconds)
    for line in report:
        print(f"\n=== real servers: {line}", flush=True)
    if not pairs:
        return 0
    was_running = is_cluster_running()
    try:
        selections = [real.validate_servers(server, next_path) for server, next_path in pairs]
        cluster.ensure_running()
        outcomes = [
            _run_core_tests(
                selection,
                BUILD_LIMIT_SECONDS - TEARDOWN_SECONDS - used_seconds - (time.monotonic() - started),
            )
            for selection in selections
        ]
    except CommandError as error:
        print(f"\n=== real servers: FAILED: {error}", flush=True)
        return 1
    finally:
        if not was_running and is_cluster_running():
            _remove_cluster()
    for line in [*report, *(line for line, _code in outcomes)]:
        print(f"=== real servers: {line}", flush=True)
    return 1 if any(code for _line, code in outcomes) else 0


def _run_core_tests(selection: real.ServerSelection, timeout_seconds: float) -> tuple[str, int]:
    """Test one server, and return a summary line and the exit code."""
    started = time.monotonic()
    print(f"\n=== real servers: {selection.release}", flush=True)
    server = real.import_images(selection)
    code = real.run_tests(server, [], True, timeout_seconds)
    outcome = {0: "passed", real.TIMEOUT_EXIT_CODE: "FAILED: timed out"}.get(code, f"FAILED ({code})")
    return f"{selection.release} {outcome} in {format_duration(time.monotonic() - started)}", code


def _remove_cluster() -> None:
    with cluster.lock_testbed():
        cleanup.tear_down()


if __name__ == "__main__":
    sys.exit(main())
