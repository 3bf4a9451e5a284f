# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restores as a person starts them, and what kubectl says of them afterwards."""

from __future__ import annotations

import json
import typing as t

from tests.integration.support.cluster import NAME, Cluster, Object, Run, kubectl, wait_healthy
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.playbooks.backup_runs import PREFIX
from tests.integration.support.playbooks.upgrade_runs import Running, deployed

QUICK: Object = {"pc_stable_seconds": 1, "pc_step_timeout": 120}
CLAIM = f"data-{NAME}-"
KEPT = "placement-center.robustmq.io/kept"


def restore(cluster: Cluster, backup: str, *flags: str, typed: bool = True, **variables: t.Any) -> Run:
    """The playbook; ``typed``: with both confirmations."""
    return cluster.play("restore", *flags, quick=False, **_given(backup, typed, variables))


def start(cluster: Cluster, backup: str, **variables: t.Any) -> Running:
    """Begin, and return at once."""
    return Running(cluster, "restore", _given(backup, True, variables))


def _given(backup: str, typed: bool, variables: Object) -> Object:
    words = {"pc_confirm": NAME, "pc_confirm_backup": backup} if typed else {}
    return {**QUICK, "pc_backup_id": backup, **words, **variables}


def journal(cluster: Cluster) -> Object:
    """What the restore has noted; empty where there is no note."""
    found = cluster.find("configmap", f"{NAME}-restore")
    return t.cast(Object, json.loads(found["data"]["journal.json"])) if found else {}


def bound(cluster: Cluster) -> dict[int, str]:
    """Ordinal -> volume that its claim is bound to."""
    found = {
        c["metadata"]["name"].removeprefix(CLAIM): c
        for c in cluster.get("pvc")["items"]
        if c["metadata"]["name"].startswith(CLAIM)
    }
    return {
        int(o): c["spec"]["volumeName"]
        for o, c in found.items()
        if c.get("status", {}).get("phase") == "Bound"
    }


def volumes() -> dict[str, Object]:
    """Every volume of the cluster, by name."""
    return {v["metadata"]["name"]: v for v in json.loads(kubectl("get", "pv", "-o", "json"))["items"]}


def destroyed(cluster: Cluster) -> None:
    """All members, their claims and their volumes are gone, as by somebody who had meant another cluster."""
    mine = bound(cluster)
    kubectl("scale", "statefulset", NAME, "-n", cluster.namespace, "--replicas=0")
    for volume in mine.values():
        kubectl("patch", "pv", volume, "-p", '{"spec":{"persistentVolumeReclaimPolicy":"Delete"}}')
    kubectl(
        "delete",
        "pod",
        "-n",
        cluster.namespace,
        "-l",
        f"component={NAME}",
        "--grace-period=0",
        "--force",
        check=False,
    )
    kubectl("delete", "pvc", "-n", cluster.namespace, *(f"{CLAIM}{o}" for o in mine))


def undo(cluster: Cluster, backup: str) -> Run:
    """The playbook, told to go back."""
    return restore(cluster, backup, pc_restore_rollback=True)


def leftovers(
    cluster: Cluster, kinds: str = "job,pod,configmap,persistentvolumeclaim,networkpolicy"
) -> list[str]:
    """What a restore has made that is neither a member's nor a kept volume."""
    label = "placement-center.robustmq.io/restore"
    found = kubectl("get", kinds, "-n", cluster.namespace, "-l", label, "-o", "name").split()
    return sorted(name.replace(".networking.k8s.io", "").replace(".batch", "") for name in found)


def ready(cluster: Cluster) -> int:
    """Three members, and the index of the last log entry that they have."""
    deployed(cluster)
    wait_healthy(cluster)
    return int(cluster.raft(0)["metadata_0"]["last_log_index"])


def there(cluster: Cluster, writer: Writer) -> list[int]:
    """Of the acknowledged numbers those that every member has."""
    hosts = writer.hosts()
    assert len(hosts) == 3
    return sorted(set(writer.acknowledged) - set(writer.find_missing(hosts)))


def accounted(cluster: Cluster, writer: Writer, found: Object, before: int) -> None:
    """Each entry after ``before`` is a write of the writer's or the backup's mark: what is there and what is
    lost, to the entry.
    """
    end = found["opened"]["metadata_0"]["last_log"]
    kept = there(cluster, writer)
    assert kept == writer.acknowledged[: len(kept)], "what is there is all of the beginning"
    assert len(kept) == end - before - 1, (len(kept), end, before)


def left_by_drills(cluster: Cluster) -> list[str]:
    """Whatever drills of this cluster have made, anywhere."""
    kinds = "namespaces,persistentvolumes,persistentvolumeclaims,jobs,configmaps,services,statefulsets"
    found = json.loads(
        kubectl("get", kinds, "-A", "-l", f"{PREFIX}/drill={cluster.namespace}", "-o", "json")
    )["items"]
    return [f"{o['kind']}/{o['metadata']['name']}" for o in found]
