# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Benchmark a 1 GiB backup against a plain VolumeSnapshot, and against restic run manually in a pod."""

from __future__ import annotations

import json
import secrets
import statistics
import subprocess
import time
from collections.abc import Iterator, Mapping

from testbed import topology
from tests.bench.deploy import deploy_test_cluster, time_call
from tests.bench.report import (
    check_at_least,
    check_at_most,
    report_ratio,
    report_result,
)
from tests.integration.support.background import PeakMemory
from tests.integration.support.cluster import NAME, QUICK_VARIABLES, Cluster, Object, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.playbooks import backup_runs

COPIED_ORDINAL = 2  # the member that a backup copies, as long as it leads no raft group
DATA_MIB = 1024
VOLUME_SIZE = "3Gi"
BACKUP_ARGUMENTS = ("backup", "--exclude", "lost+found")
RESTIC_IMAGE = "restic/restic:0.20.0"
# The Job and the manual pod need the same limits, because restic uses every core that it may use. These are
# the resources that the Job inherits from the members.
RESTIC_RESOURCES = {
    "requests": {"cpu": "1m", "memory": "16Mi"},
    "limits": {"cpu": QUICK_VARIABLES["pc_resources"]["limits"]["cpu"], "memory": "1Gi"},
}
MAX_SNAPSHOT_TIME_RATIO, MIN_SPEED_RATIO, MAX_MEMORY_GROWTH_MIB = 1.3, 0.9, 64
MODULE_PROCESS_PATTERNS = (b"AnsiballZ_pc_backup", b"pc_backup.py", b"pc_launch_")


def measure(namespace: str, rounds: int) -> Iterator[bool]:
    """Run the backup benchmarks, and yield whether each result is within its limit."""
    cluster = Cluster(namespace)
    deploy_test_cluster(cluster, pc_storage_size=VOLUME_SIZE)
    backup_runs.create_repository(cluster, "40Gi")
    with PeakMemory(*MODULE_PROCESS_PATTERNS, field="VmHWM") as empty_peak:
        backup_runs.create_backup(cluster)
    yield from measure_growth(cluster)
    pairs = [
        (time_module_snapshot(cluster), time_kubectl_snapshot(cluster, round_number))
        for round_number in range(rounds)
    ]
    ours, plain = (statistics.median(times) for times in zip(*pairs, strict=True))
    yield report_ratio(
        "snapshot of 1 GiB until it is ready", ours, plain, "a plain VolumeSnapshot", MAX_SNAPSHOT_TIME_RATIO
    )
    with PeakMemory(*MODULE_PROCESS_PATTERNS, field="VmHWM") as filled_peak:
        speeds = [
            (
                measure_job_backup_speed(cluster, round_number),
                measure_manual_backup_speed(cluster, round_number),
            )
            for round_number in range(rounds)
        ]
    ours, manual = (statistics.median(samples) for samples in zip(*speeds, strict=True))
    yield report_result(
        f"restic backup: {ours / manual:.2f}x of the manual speed (at least {MIN_SPEED_RATIO}x;"
        f" {ours:.0f} and {manual:.0f}"
        " MiB/s)",
        check_at_least(ours / manual, MIN_SPEED_RATIO),
    )
    speeds = [
        (
            measure_job_restore_speed(cluster, round_number),
            measure_manual_restore_speed(cluster, round_number),
        )
        for round_number in range(rounds, 2 * rounds)
    ]
    ours, manual = (statistics.median(samples) for samples in zip(*speeds, strict=True))
    yield report_result(
        f"restic restore: {ours / manual:.2f}x of the manual speed (at least {MIN_SPEED_RATIO}x;"
        f" {ours:.0f} and"
        f" {manual:.0f} MiB/s)",
        check_at_least(ours / manual, MIN_SPEED_RATIO),
    )
    growth_mib = filled_peak.mib - empty_peak.mib
    yield report_result(
        f"memory of the module: {empty_peak.mib:.0f} MiB with an empty volume,"
        f" {filled_peak.mib:.0f} MiB with 1 GiB"
        f" (limit +{MAX_MEMORY_GROWTH_MIB} MiB)",
        check_at_most(growth_mib, MAX_MEMORY_GROWTH_MIB),
    )


def measure_growth(cluster: Cluster) -> Iterator[bool]:
    """Compare a verified backup of 1 GiB with one of a tenth of that. The 1 GiB stay on the volume."""
    seconds, memory = [], []
    for mib in (DATA_MIB // 10, DATA_MIB):
        write_random_data(cluster, mib)
        with PeakMemory(*MODULE_PROCESS_PATTERNS, field="VmHWM") as peak:
            seconds.append(backup_runs.create_backup(cluster, pc_keep_last=1)["seconds"]["whole"])
        memory.append(peak.mib)
    yield report_ratio("backup of 1 GiB", seconds[1], seconds[0], "a tenth of the data", 10)
    yield report_result(
        f"memory for ten times the data: {memory[1] / memory[0]:.2f}x (at most 1.1x)",
        check_at_most(memory[1] / memory[0], 1.1),
    )


def write_random_data(cluster: Cluster, mib: int) -> None:
    """Write random data to the member's volume, through its mount on the node."""
    uid = cluster.get("pod", f"{NAME}-{COPIED_ORDINAL}")["metadata"]["uid"]
    folder = next((topology.HOST_NODE.kubelet_dir / "pods" / uid / "volumes").glob("*/*/mount/storage"))
    subprocess.run(
        [
            "dd",
            "if=/dev/urandom",
            f"of={folder}/noise",
            "bs=1M",
            f"count={mib}",
            "conv=fsync",
            "status=none",
        ],
        check=True,
    )
    (folder / "noise").chmod(0o644)


def time_module_snapshot(cluster: Cluster) -> float:
    """Return the seconds from the start of the backup module until its snapshot is ready to use."""
    seconds: float = backup_runs.create_backup(cluster, pc_backup_verify=False, pc_keep_last=1)["seconds"][
        "ready"
    ]
    return seconds


def time_kubectl_snapshot(cluster: Cluster, round_number: int) -> float:
    """Create a VolumeSnapshot with kubectl, and return the seconds until it is ready to use."""
    name = f"bare-{round_number}"
    spec = {
        "volumeSnapshotClassName": "ebs-snapshots",
        "source": {"persistentVolumeClaimName": f"data-{NAME}-{COPIED_ORDINAL}"},
    }
    snapshot = {
        "apiVersion": "snapshot.storage.k8s.io/v1",
        "kind": "VolumeSnapshot",
        "metadata": {"name": name},
        "spec": spec,
    }
    start = time.monotonic()
    kubectl("apply", "-n", cluster.namespace, "-f", "-", text=json.dumps(snapshot))
    kubectl(
        "wait",
        "volumesnapshot",
        name,
        "-n",
        cluster.namespace,
        "--for=jsonpath={.status.readyToUse}=true",
        "--timeout=60s",
    )
    return time.monotonic() - start


def measure_job_backup_speed(cluster: Cluster, round_number: int) -> float:
    """Return the MiB per second of the collection's restic backup Job, from creation to completion."""
    backup = backup_runs.create_backup(
        cluster,
        pc_backup_method="restic",
        pc_backup_repository=f"pvc:repository/ours{round_number}",
        pc_backup_verify=False,
    )
    mib_per_second: float = backup["bytes"] / 2**20 / backup["seconds"]["restic"]
    return mib_per_second


def measure_job_restore_speed(cluster: Cluster, round_number: int) -> float:
    """Back up to a new repository, and return the MiB per second of the Job that restores to a new volume."""
    backup = backup_runs.create_backup(
        cluster,
        pc_backup_method="restic",
        pc_backup_source="cold",  # a VolumeSnapshot is read back by the Job that stores it
        pc_backup_repository=f"pvc:repository/ours{round_number}",
    )
    mib_per_second: float = backup["bytes"] / 2**20 / backup["seconds"]["fill"]
    return mib_per_second


def measure_manual_backup_speed(cluster: Cluster, round_number: int) -> float:
    """Return the MiB per second of a manual restic pod that backs up a PVC made from the plain snapshot."""
    name, repository = f"hand-{round_number}", f"/repository/hand{round_number}"
    source = {"apiGroup": "snapshot.storage.k8s.io", "kind": "VolumeSnapshot", "name": f"bare-{round_number}"}
    backup_runs.create_pvc(cluster, name, VOLUME_SIZE, dataSource=source)
    time_restic_pod(cluster, repository, {}, "init")
    return DATA_MIB / time_restic_pod(cluster, repository, {"data": name}, *BACKUP_ARGUMENTS, "/data")


def measure_manual_restore_speed(cluster: Cluster, round_number: int) -> float:
    """Return the MiB per second of a manual restic pod that restores to a new volume.

    Like the collection's Job, the pod runs right after the backup, while the disk is still busy with it.
    """
    time_kubectl_snapshot(cluster, round_number)
    measure_manual_backup_speed(cluster, round_number)
    name, repository = f"back-{round_number}", f"/repository/hand{round_number}"
    backup_runs.create_pvc(cluster, name, VOLUME_SIZE)
    arguments = ("restore", "latest:/data", "--target", "/data")
    return DATA_MIB / time_restic_pod(cluster, repository, {"data": name}, *arguments)


def time_restic_pod(cluster: Cluster, repository: str, pvcs: Mapping[str, str], *arguments: str) -> float:
    """Return the seconds that ``run_restic_pod`` takes."""
    return time_call(run_restic_pod, cluster, repository, pvcs, *arguments)


def run_restic_pod(
    cluster: Cluster, repository: str, pvcs: Mapping[str, str], *arguments: str, script: str = ""
) -> str:
    """Run restic in a pod, wait until the pod has succeeded, and return its name.

    :param repository: a URL, or a folder in ``/repository``, where the PVC of that name is then mounted.
    :param pvcs: the PVCs to back up or restore to, by the name of their folder.
    :param script: a shell script that gets the arguments instead of restic.
    """
    name = f"by-hand-{secrets.token_hex(3)}"
    if repository.startswith("/"):
        pvcs = {"repository": "repository", **pvcs}
    env = {"RESTIC_REPOSITORY": repository, "HOME": "/tmp", "RESTIC_CACHE_DIR": "/tmp/cache"}
    container = {
        "name": "restic",
        "image": RESTIC_IMAGE,
        "imagePullPolicy": "IfNotPresent",
        "command": ["/bin/sh", "-c", script, "sh"] if script else [],
        "args": list(arguments),
        "resources": RESTIC_RESOURCES,
        "env": [{"name": k, "value": v} for k, v in env.items()],
        "envFrom": [{"secretRef": {"name": f"{NAME}-backup"}}],
        "volumeMounts": [{"name": volume, "mountPath": f"/{volume}"} for volume in pvcs],
    }
    spec: Object = {
        "restartPolicy": "Never",
        "securityContext": {
            "runAsUser": 1000,
            "runAsGroup": 1000,
            "fsGroup": 1000,
            "fsGroupChangePolicy": "OnRootMismatch",
        },
        "containers": [container],
        "volumes": [
            {"name": volume, "persistentVolumeClaim": {"claimName": pvc}} for volume, pvc in pvcs.items()
        ],
    }
    pod = {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": name}, "spec": spec}
    kubectl("apply", "-n", cluster.namespace, "-f", "-", text=json.dumps(pod))
    phase = wait_until(
        lambda: cluster.get("pod", name)["status"]["phase"],
        lambda phase: phase in ("Succeeded", "Failed"),
        600,
    )
    assert phase == "Succeeded", kubectl("logs", name, "-n", cluster.namespace)
    return name
