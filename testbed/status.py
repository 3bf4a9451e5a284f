# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Report the resident memory and CPU usage of the testbed's processes."""

import os
import time
from pathlib import Path

from testbed import cgroups, paths
from testbed.processes import read_stat
from testbed.progress import CommandError

_TICKS_PER_SECOND = os.sysconf("SC_CLK_TCK")
_PAGE_SIZE_BYTES = os.sysconf("SC_PAGE_SIZE")
_MIB = 1024 * 1024


def _find_process_name(pid: int) -> str:
    """Return a process's daemon name, or its executable name if the testbed did not start it directly."""
    for record in paths.PID_FILES_DIR.glob("*.json"):
        if f'"pid": {pid},' in record.read_text():
            return record.stem
    try:
        return Path(Path(f"/proc/{pid}/cmdline").read_text().split("\0")[0]).name
    except OSError:
        return "ended"


def print_resource_usage(seconds: float) -> None:
    """Print the memory and CPU usage of each process, measured over ``seconds``, and the totals."""
    before = {pid: stat for pid in cgroups.list_pids() if (stat := read_stat(pid))}
    if not before:
        raise CommandError("The testbed is not running.")
    time.sleep(seconds)
    rows = []
    for pid, old in before.items():
        stat = read_stat(pid)
        if stat:
            cpu = (stat.cpu_ticks - old.cpu_ticks) / _TICKS_PER_SECOND / seconds * 100
            rows.append((_find_process_name(pid), pid, stat.rss_pages * _PAGE_SIZE_BYTES / _MIB, cpu))
    print(f"{'process':<36} {'pid':>7} {'MiB':>7} {'% core':>7}")
    for label, pid, mib, cpu in sorted(rows, key=lambda row: -row[2]):
        print(f"{label:<36} {pid:>7} {mib:7.0f} {cpu:7.1f}")
    print(f"{'all':<36} {'':>7} {sum(row[2] for row in rows):7.0f} {sum(row[3] for row in rows):7.1f}")
