# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run the core tests on the real servers in the user's cache. A build server calls this after `make test`.

python3 -m tools.real_core SECONDS      SECONDS: how long the build has run so far

The servers are not part of the project. A server that is missing, or that there is no time to start, is
reported and is not a failure.
"""

import sys
import time
from pathlib import Path

from testbed import cleanup, cluster, paths
from testbed.progress import Failure
from tools import real
from tools.progress import clock
from tools.stages import is_cluster_running

FOLDER = paths.CACHE / "servers"
# Each server, and the optional release that the tests upgrade it to.
SERVERS = {"broker-server-v0.4.11": "broker-server-next", "placement-center-v0.1.28": ""}
SUFFIXES = ("", ".xz", ".tar")  # a binary, a compressed binary, an image archive
LIMIT = 90 * 60  # seconds, of the whole build
SHARE = 0.5  # of the time that was used so far, which says how slow the machine is: a core takes less
MARGIN = 5 * 60  # for taking the cluster down


def find_file(folder: Path, name: str) -> Path | None:
    """Return the file that has this name and one of the suffixes, or None if the folder has none."""
    return next(
        (path for suffix in SUFFIXES if name and (path := folder / f"{name}{suffix}").is_file()), None
    )


def select_servers(folder: Path, used_seconds: float) -> tuple[list[tuple[Path, Path | None]], list[str]]:
    """Return each server to test with its next release, and a report line for everything that is left out."""
    found = {name: path for name in SERVERS if (path := find_file(folder, name))}
    advice = 'See "Real servers" in CONTRIBUTING.md.'
    if not found:
        return [], [f"LEFT OUT: {folder} contains no server ({' or '.join(SERVERS)}). {advice}"]
    if used_seconds * (1 + SHARE) > LIMIT - MARGIN:
        return [], [f"LEFT OUT: {used_seconds / 60:.0f} minutes are used, and the limit is {LIMIT // 60}."]
    pairs = [(path, find_file(folder, SERVERS[name])) for name, path in found.items()]
    report = [f"{name} LEFT OUT: it is not in {folder}. {advice}" for name in SERVERS if name not in found]
    report += [
        f"{name} is upgraded only to itself: {SERVERS[name]} is not in {folder}."
        for name in found
        if SERVERS[name] and not find_file(folder, SERVERS[name])
    ]
    return pairs, report


def main() -> int:
    """Run the core on each server; return the exit code of the whole."""
    used, started = float(sys.argv[1]), time.monotonic()
    pairs, report = select_servers(FOLDER, used)
    for line in report:
        print(f"\n=== real servers: {line}", flush=True)
    if not pairs:
        return 0
    was_up = is_cluster_running()
    try:
        chosen = [real.choose(server, following) for server, following in pairs]
        cluster.up()
        told = [_run(each, LIMIT - MARGIN - used - (time.monotonic() - started)) for each in chosen]
    except Failure as error:
        print(f"\n=== real servers: FAILED: {error}", flush=True)
        return 1
    finally:
        if not was_up and is_cluster_running():
            _down()
    for line in [*report, *(line for line, _code in told)]:
        print(f"=== real servers: {line}", flush=True)
    return 1 if any(code for _line, code in told) else 0


def _run(chosen: real.Chosen, seconds: float) -> tuple[str, int]:
    """One server: a line of how it ended, and the exit code."""
    began = time.monotonic()
    print(f"\n=== real servers: {chosen.release}", flush=True)
    server = real.load(chosen)
    code = real.run(server, [], True, seconds)
    ended = {0: "passed", real.OUT_OF_TIME: "FAILED: the time is used up"}.get(code, f"FAILED ({code})")
    return f"{chosen.release} {ended} in {clock(time.monotonic() - began)}", code


def _down() -> None:
    with cluster.alone():
        cleanup.down()


if __name__ == "__main__":
    sys.exit(main())
