# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure the log hold on three real servers that run as plain processes, each time against no hold.

Usage: SERVER=PATH python -m tests.bench.log_hold cost|long-log|power-loss|outage [SIGNAL MEMBER SECONDS]
"""

import os
import signal
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

from tests.integration.support.members.broker_records import commit_offset
from tests.real.reproduce_empty_snapshot import GRPC_PORTS, ISOLATED_VARIABLE
from tests.real.support.processes import HOST, LIMITS, ProcessCluster

WRITES_PER_SECOND = 200
CONTROL_OUTAGE_SECONDS = 60  # enough to lose records, also if it begins with an election


def measure_outage(binary: str, signal_name: str = "KILL", member: str = "3", seconds: str = "600") -> None:
    """Kill or freeze a member under load, and count each member's missing values. Member 1 is the leader."""
    absent = int(member)
    for limits, duration in ((LIMITS, int(seconds)), (None, CONTROL_OUTAGE_SECONDS)):
        with ProcessCluster(binary, limits) as cluster:
            cluster.start_all()
            cluster.write(15, WRITES_PER_SECOND)
            cluster.signal(absent, signal.Signals[f"SIG{signal_name}"])
            rate = cluster.write(duration, WRITES_PER_SECOND, set(GRPC_PORTS) - {absent})
            if signal_name == "STOP":
                cluster.signal(absent, signal.SIGCONT)
            else:
                cluster.start(absent)
            cluster.write(15, WRITES_PER_SECOND)
            print(
                f"hold {bool(limits)}, SIG{signal_name} to member {absent} for {duration} s at {rate:.0f}/s:"
                f" missing {cluster.count_missing()} of {len(cluster.acknowledged)}"
            )


def measure_long_log(binary: str) -> None:
    """Hold up to a million entries of the metadata group, and time the writes of the offset group."""
    with ProcessCluster(binary, LIMITS._replace(max_entries=2_000_000)) as cluster:
        cluster.start_all()
        cluster.write(10, WRITES_PER_SECOND)
        cluster.signal(3, signal.SIGKILL)
        rate = 0.0
        for entries in (0, 20_000, 100_000, 200_000, 1_000_000):
            while len(cluster.acknowledged) < entries:
                rate = cluster.write(3, members=(1, 2))
            print(f"{len(cluster.acknowledged)} entries: {rate:.0f}/s, offset {_time_offset_write():.1f} ms")
        started_at = time.monotonic()
        cluster.start(3)
        print(f"missing {cluster.count_missing(1800)} after {time.monotonic() - started_at:.0f} s")
        cluster.write(30, WRITES_PER_SECOND)
        print(f"afterwards: {_count_log_entries(cluster)} entries, offset {_time_offset_write():.1f} ms")


def measure_cost(binary: str) -> None:
    """Compare healthy clusters: the write rate and the log's length. ``agent_cost`` measures the agent."""
    for limits in (None, LIMITS, LIMITS, None):
        with ProcessCluster(binary, limits) as cluster:
            cluster.start_all()
            cluster.write(30, WRITES_PER_SECOND)
            print(
                f"hold {bool(limits)}: {_count_log_entries(cluster)} entries,"
                f" offset {_time_offset_write():.1f} ms; at most {cluster.write(15):.0f} writes/s"
            )


def measure_power_loss(binary: str) -> None:
    """Copy what member 2 has on its disk at each step of a hold, and start a server on each copy."""
    with tempfile.TemporaryDirectory() as name:
        for image in _copy_disk_at_each_step(binary, Path(name)):
            for limits in (LIMITS, None):
                with ProcessCluster(binary, limits) as cluster:
                    cluster.mount_disk(2, image)
                    cluster.start(2)
                    print(f"{image.name}, hold {bool(limits)}: {cluster.wait_for_applied_indexes(2)}")


def _copy_disk_at_each_step(binary: str, folder: Path) -> list[Path]:
    subprocess.run(["mkfs.ext4", "-q", folder / "empty", "1G"], check=True)
    images = []
    with ProcessCluster(binary, LIMITS) as cluster:
        cluster.mount_disk(2, folder / "empty")
        cluster.start_all()

        def copy(step: str) -> None:
            images.append(folder / step)
            cluster.copy_disk(2, images[-1])

        copy("before any snapshot")
        cluster.write(10, WRITES_PER_SECOND)
        subprocess.run(["sync", "--file-system", cluster.folder / "2/data"], check=True)
        cluster.write(10, WRITES_PER_SECOND)
        copy("healthy")
        cluster.signal(3, signal.SIGKILL)
        cluster.write(15, WRITES_PER_SECOND, (1, 2))
        copy("during a hold")
        for seconds in (0.01, 0.02, 0.05, 0.2, 1, 3):
            cluster.signal(2, signal.SIGKILL)
            cluster.start(2)
            time.sleep(seconds)
            copy(f"{seconds} s after a start")
        cluster.start(3)
        for step in range(1, 5):
            cluster.write(3, WRITES_PER_SECOND)
            copy(f"{3 * step} s after the absent member's return")
        print(f"missing {cluster.count_missing()}")
    return images


def _count_log_entries(cluster: ProcessCluster) -> int:
    metrics = cluster.read_metrics(1)
    return int(metrics["last_log_index"] - (metrics["purged"] or {"index": 0})["index"])


def _time_offset_write() -> float:
    """Return the median duration in milliseconds. A write that times out counts with its timeout."""
    durations = []
    for offset in range(9):
        started_at = time.monotonic()
        try:
            commit_offset(HOST, "group", offset, GRPC_PORTS[1])
        except OSError as error:
            print(f"an offset write failed: {error}")
        durations.append(1000 * (time.monotonic() - started_at))
    return statistics.median(durations)


def main() -> None:
    """Run one measurement in a network namespace that has only a loopback interface."""
    parts: dict[str, Callable[..., None]] = {
        "cost": measure_cost,
        "long-log": measure_long_log,
        "power-loss": measure_power_loss,
        "outage": measure_outage,
    }
    binary, measure = os.environ.get("SERVER", ""), parts.get("".join(sys.argv[1:2]))
    if not binary or not measure:
        sys.exit(__doc__)
    if not os.environ.get(ISOLATED_VARIABLE):
        command = [
            "unshare",
            "--net",
            "--mount",
            "sh",
            "-c",
            'ip link set lo up && exec "$@"',
            "sh",
            *sys.orig_argv,
        ]
        os.execvpe(command[0], command, {**os.environ, ISOLATED_VARIABLE: "1"})
    measure(os.path.abspath(binary), *sys.argv[2:])


if __name__ == "__main__":
    main()
