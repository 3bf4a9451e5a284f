# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Cause disruptions that no playbook controls, and read what Kubernetes reports about a pod's probes."""

from __future__ import annotations

import contextlib
import fcntl
import os
import pathlib
import signal
import struct
import subprocess
import time
from collections.abc import Iterator

from tests.integration.support.cluster import NAME, Cluster, Object, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members import faults
from tests.integration.support.members.member_processes import (
    find_server_pid_in_pod,
    is_wrapper,
    list_pod_pids,
)

# The ioctl with which ext4 and xfs simulate a power loss.
SHUT_DOWN_FILE_SYSTEM, WITHOUT_FLUSH = 0x8004587D, struct.pack("I", 2)


def read_container(cluster: Cluster, pod: str) -> Object:
    """Return the status of a pod's container; empty if there is none."""
    return next(iter(cluster.find("pod", pod).get("status", {}).get("containerStatuses", ())), {})


@contextlib.contextmanager
def expect_restart(cluster: Cluster, *pods: str, seconds: float = 400) -> Iterator[None]:
    """After the block, wait until each of these pods has another container that is Ready."""
    old = {read_container(cluster, pod)["containerID"] for pod in pods}
    yield
    wait_until(
        lambda: [read_container(cluster, pod) for pod in pods],
        lambda containers: all(each.get("ready") and each["containerID"] not in old for each in containers),
        seconds,
        pause=0.5 * len(pods),
    )


def send_signal(cluster: Cluster, pod: str, signal_number: int) -> None:
    pid = find_server_pid_in_pod(cluster, pod)
    assert pid, f"pod {pod} has no server process"
    os.kill(pid, signal_number)


def evict(cluster: Cluster, pod: str) -> None:
    """Evict a pod as soon as its PodDisruptionBudget allows that, and wait until its replacement is Ready."""
    with expect_restart(cluster, pod):
        wait_until(lambda: faults.try_to_evict(cluster, pod), lambda refusal: not refusal, 60, pause=1)


def delete_pods(cluster: Cluster, *pods: str) -> None:
    """Delete pods at the same time, and wait until their replacements are Ready."""
    with expect_restart(cluster, *pods):
        kubectl("delete", "pod", *pods, "-n", cluster.namespace, "--wait=false")


@contextlib.contextmanager
def block_new_pods(cluster: Cluster, *statefulsets: str) -> Iterator[None]:
    """Let no pod be created in the namespace until the block ends."""
    scope = ("-n", cluster.namespace)
    kubectl("create", "quota", "no-pods", "--hard=pods=0", *scope)
    try:
        wait_until(lambda: cluster.get("quota", "no-pods").get("status"))
        yield
    finally:
        kubectl("delete", "quota", "no-pods", *scope)
        time.sleep(1)  # the API server caches quotas
        for annotation in ("retry=now", "retry-"):  # ends the controller's back-off
            kubectl("annotate", "statefulset", *(statefulsets or [NAME]), annotation, *scope)


@contextlib.contextmanager
def keep_members_dead(cluster: Cluster, *ordinals: int) -> Iterator[None]:
    """Kill members with SIGKILL and delete their pods. No pod can be created until the block ends."""
    with block_new_pods(cluster):
        for ordinal in ordinals:
            faults.kill_member(cluster, ordinal)
            kubectl("delete", "pod", f"{NAME}-{ordinal}", "-n", cluster.namespace, "--now", "--wait=false")
        yield


@contextlib.contextmanager
def cut_power(cluster: Cluster, *pods: str) -> Iterator[float]:
    """Drop the unsynced writes to the pods' volumes, kill their servers, and yield the monotonic time.

    After the block, new pods mount the volumes again and become Ready.
    """
    servers = [find_server_pid_in_pod(cluster, pod) or 0 for pod in pods]
    assert all(servers), f"one of the pods {pods} has no server process"
    processes = [*(pid for pod in pods for pid in _list_agent_pids(cluster, pod)), *servers]
    statefulsets = {pod.rpartition("-")[0] for pod in pods}
    with expect_restart(cluster, *pods), block_new_pods(cluster, *statefulsets):
        volumes = [os.open(f"/proc/{pid}/root/robustmq/data", os.O_RDONLY) for pid in servers]
        numbers = [os.fstat(volume).st_dev for volume in volumes]
        devices = [
            pathlib.Path(f"/sys/dev/block/{os.major(n)}:{os.minor(n)}").resolve().name for n in numbers
        ]
        for pid in processes:
            os.kill(pid, signal.SIGSTOP)
        cut_at = time.monotonic()
        for volume in volumes:
            fcntl.ioctl(volume, SHUT_DOWN_FILE_SYSTEM, WITHOUT_FLUSH)
            os.close(volume)
        for pid in processes:
            with contextlib.suppress(ProcessLookupError):  # a server ends with its agent
                os.kill(pid, signal.SIGKILL)
        kubectl("delete", "pod", *pods, "-n", cluster.namespace, "--now", "--wait=false")
        wait_until(lambda: all(list(map(_try_to_unmount, devices))), message="a volume stays mounted")
        wait_until(lambda: not any(cluster.find("pod", pod) for pod in pods), seconds=120, pause=0.5)
        yield cut_at


def _try_to_unmount(device: str) -> bool:
    """Unmount a volume as a reboot would, and return whether its file system is gone.

    The CSI driver cannot unmount an xfs that was shut down, because ``stat`` fails on its mount point.
    """
    for mount in reversed(pathlib.Path("/proc/self/mounts").read_text().splitlines()):
        source, target = mount.split()[:2]
        if source == f"/dev/{device}":
            subprocess.run(["umount", "--no-canonicalize", target], check=False, capture_output=True)
    return not any(pathlib.Path("/sys/fs").glob(f"*/{device}"))


def _list_agent_pids(cluster: Cluster, pod: str) -> Iterator[int]:
    for pid in list_pod_pids(cluster, pod):
        with contextlib.suppress(OSError):
            if is_wrapper(pathlib.Path(f"/proc/{pid}/cmdline").read_bytes()):
                yield pid


def wait_for_probe_message(cluster: Cluster, pod: str, text: str) -> None:
    """Wait until the agent of the pod's container, or of its previous one, has logged a probe's objection."""
    logs = ("logs", pod, "-n", cluster.namespace)
    wait_until(
        lambda: kubectl(*logs, check=False) + kubectl(*logs, "--previous", check=False),
        lambda log: text in log,
        90,
        pause=1,
    )
