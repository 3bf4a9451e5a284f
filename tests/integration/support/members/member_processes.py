# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find a member's processes and volume mounts on the test machine, and the node's IP address."""

from __future__ import annotations

import contextlib
import json
import os
import pathlib
import time

from tests.integration.support.cluster import NAME, Cluster, kubectl
from tests.integration.support.eventually import wait_until


def list_pod_pids(cluster: Cluster, pod: str) -> list[int]:
    """Return the PIDs of a pod's processes by age, so the sandbox is first. A missing pod has none."""
    if not (pod_object := cluster.find("pod", pod)):
        return []
    uid = pod_object["metadata"]["uid"]
    pids = []
    for folder in pathlib.Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            if f"pod{uid}" in (folder / "cgroup").read_text():
                started_at = int((folder / "stat").read_text().rpartition(")")[2].split()[19])
                pids.append((started_at, int(folder.name)))  # PIDs wrap around, so they show no order
    return [pid for _started_at, pid in sorted(pids)]


def is_wrapper(command: bytes) -> bool:
    """Return whether a command line is the agent's, or that of an earlier release's script."""
    return b"agent.main" in command or command.startswith(b"/bin/bash")


def find_server_pid(cluster: Cluster, ordinal: int) -> int | None:
    """Return the PID of a member's server process, or None if it is not running."""
    return find_server_pid_in_pod(cluster, f"{NAME}-{ordinal}")


def find_server_pid_in_pod(cluster: Cluster, pod: str) -> int | None:
    """Return the PID of a member's or broker's server process, or None if it is not running."""
    for pid in list_pod_pids(cluster, pod):
        with contextlib.suppress(OSError):
            command = pathlib.Path(f"/proc/{pid}/cmdline").read_bytes()
            if b"--conf" in command and not is_wrapper(command):
                return pid
    return None


def wait_for_server_pid(
    cluster: Cluster, ordinal: int, other_than: int | None = None, seconds: float = 30
) -> int:
    """Wait until a member's server runs with a PID other than ``other_than``, and return the PID."""
    server_pid = wait_until(
        lambda: find_server_pid(cluster, ordinal),
        lambda pid: pid not in (None, other_than),
        seconds,
        pause=0.05,
        message=f"member {ordinal} has no server process",
    )
    assert server_pid
    return server_pid


def read_start_time(pid: int) -> float:
    """Return when a process started, on the ``time.monotonic`` clock, with a resolution of 10 ms."""
    ticks = int(pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[19])
    return ticks / os.sysconf("SC_CLK_TCK") - (time.clock_gettime(time.CLOCK_BOOTTIME) - time.monotonic())


def find_data_dir(cluster: Cluster, ordinal: int) -> pathlib.Path:
    """Return the path at which the kubelet has mounted a member's volume."""
    return find_volume_mount(cluster, f"{NAME}-{ordinal}")


def find_volume_mount(cluster: Cluster, pod: str) -> pathlib.Path:
    """Return the mount point of a pod's only CSI volume."""
    uid = cluster.get("pod", pod)["metadata"]["uid"]
    mounts = (line.split()[1] for line in pathlib.Path("/proc/mounts").read_text().splitlines())
    (mount_point,) = (mount for mount in mounts if f"/pods/{uid}/volumes/kubernetes.io~csi/" in mount)
    return pathlib.Path(mount_point)


def read_node_ip() -> str:
    """Return the node's IP address, from which the kubelet and the API server connect to pods."""
    (node,) = json.loads(kubectl("get", "nodes", "-o", "json"))["items"]
    return next(
        str(address["address"]) for address in node["status"]["addresses"] if address["type"] == "InternalIP"
    )
