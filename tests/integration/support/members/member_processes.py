# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where a member is on the machine that runs the node: its processes, its volume, and from where it is
asked.
"""

from __future__ import annotations

import contextlib
import json
import os
import pathlib
import time

from tests.integration.support.cluster import NAME, Cluster, kubectl
from tests.integration.support.eventually import wait_until


def list_pod_pids(cluster: Cluster, pod: str) -> list[int]:
    """Every process of a pod, the sandbox's own among them."""
    uid = cluster.get("pod", pod)["metadata"]["uid"]
    found = []
    for folder in pathlib.Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            if f"pod{uid}" in (folder / "cgroup").read_text():
                found.append(int(folder.name))
    return found


def find_server_pid(cluster: Cluster, ordinal: int) -> int | None:
    """The process that serves, if there is one now."""
    for pid in list_pod_pids(cluster, f"{NAME}-{ordinal}"):
        with contextlib.suppress(OSError):
            if b"--conf" in pathlib.Path(f"/proc/{pid}/cmdline").read_bytes():
                return pid
    return None


def wait_for_server_pid(
    cluster: Cluster, ordinal: int, other_than: int | None = None, seconds: float = 30
) -> int:
    """The process that serves, waited for; another one than that which is named."""
    found = wait_until(
        lambda: find_server_pid(cluster, ordinal),
        lambda pid: pid not in (None, other_than),
        seconds,
        pause=0.05,
        message=f"member {ordinal} has no process",
    )
    assert found
    return found


def read_start_time(pid: int) -> float:
    """When a process began, on the clock of ``time.monotonic``; to ten milliseconds."""
    ticks = int(pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[19])
    return ticks / os.sysconf("SC_CLK_TCK") - (time.clock_gettime(time.CLOCK_BOOTTIME) - time.monotonic())


def find_data_dir(cluster: Cluster, ordinal: int) -> pathlib.Path:
    """A member's volume, where the kubelet has mounted it for its pod."""
    return find_volume_mount(cluster, f"{NAME}-{ordinal}")


def find_volume_mount(cluster: Cluster, pod: str) -> pathlib.Path:
    """The one volume of a pod that a driver has made."""
    uid = cluster.get("pod", pod)["metadata"]["uid"]
    mounts = (line.split()[1] for line in pathlib.Path("/proc/mounts").read_text().splitlines())
    (found,) = (m for m in mounts if f"/pods/{uid}/volumes/kubernetes.io~csi/" in m)
    return pathlib.Path(found)


def read_node_ip() -> str:
    """Where kubelet and API server knock from."""
    (node,) = json.loads(kubectl("get", "nodes", "-o", "json"))["items"]
    return next(str(a["address"]) for a in node["status"]["addresses"] if a["type"] == "InternalIP")
