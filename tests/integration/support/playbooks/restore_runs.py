# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the ``restore`` playbook as a user does, and inspect the result with kubectl."""

from __future__ import annotations

import json
import math
import typing as t

from tests.integration.support.cluster import NAME, Cluster, Object, PlaybookResult, kubectl, wait_healthy
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.playbooks.backup_runs import LABEL_PREFIX
from tests.integration.support.playbooks.upgrade_runs import PlaybookProcess, deploy_cluster

RESTORE_TIMEOUTS: Object = {"pc_stable_seconds": 1, "pc_step_timeout": 120}
PVC_PREFIX = f"data-{NAME}-"
KEPT_ANNOTATION = "placement-center.robustmq.io/kept"


def run_restore(
    cluster: Cluster, backup: str, *flags: str, confirm: bool = True, **variables: t.Any
) -> PlaybookResult:
    """Run the ``restore`` playbook. ``confirm`` sets both ``pc_confirm`` and ``pc_confirm_backup``."""
    return cluster.play("restore", *flags, quick=False, **_build_variables(backup, confirm, variables))


def start_restore(cluster: Cluster, backup: str, **variables: t.Any) -> PlaybookProcess:
    """Start a confirmed restore in the background."""
    return PlaybookProcess(cluster, "restore", _build_variables(backup, True, variables))


def _build_variables(backup: str, confirm: bool, variables: Object) -> Object:
    confirmations = {"pc_confirm": NAME, "pc_confirm_backup": backup} if confirm else {}
    return {**RESTORE_TIMEOUTS, "pc_backup_id": backup, **confirmations, **variables}


def read_journal(cluster: Cluster) -> Object:
    """Return the restore journal, or an empty dict if its ConfigMap does not exist."""
    config_map = cluster.find("configmap", f"{NAME}-restore")
    return t.cast(Object, json.loads(config_map["data"]["journal.json"])) if config_map else {}


def read_bound_pv_names(cluster: Cluster) -> dict[int, str]:
    """Return the PersistentVolume name of each member whose PVC is Bound, by ordinal."""
    pvcs = {
        pvc["metadata"]["name"].removeprefix(PVC_PREFIX): pvc
        for pvc in cluster.get("pvc")["items"]
        if pvc["metadata"]["name"].startswith(PVC_PREFIX)
    }
    return {
        int(ordinal): pvc["spec"]["volumeName"]
        for ordinal, pvc in pvcs.items()
        if pvc.get("status", {}).get("phase") == "Bound"
    }


def read_all_pvs() -> dict[str, Object]:
    """Return every PersistentVolume in the Kubernetes cluster, by name."""
    return {pv["metadata"]["name"]: pv for pv in json.loads(kubectl("get", "pv", "-o", "json"))["items"]}


def destroy_members_and_data(cluster: Cluster) -> None:
    """Delete all member pods, PVCs and PersistentVolumes, as an administrator might by mistake."""
    pv_names = read_bound_pv_names(cluster)
    kubectl("scale", "statefulset", NAME, "-n", cluster.namespace, "--replicas=0")
    for volume in pv_names.values():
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
    kubectl("delete", "pvc", "-n", cluster.namespace, *(f"{PVC_PREFIX}{ordinal}" for ordinal in pv_names))


def roll_back_restore(cluster: Cluster, backup: str) -> PlaybookResult:
    """Run the ``restore`` playbook with ``pc_restore_rollback=true``."""
    return run_restore(cluster, backup, pc_restore_rollback=True)


def list_restore_leftovers(
    cluster: Cluster, kinds: str = "job,pod,configmap,persistentvolumeclaim,networkpolicy"
) -> list[str]:
    """Return the temporary objects that a restore has left behind, as ``kind/name``."""
    label = "placement-center.robustmq.io/restore"
    names = kubectl("get", kinds, "-n", cluster.namespace, "-l", label, "-o", "name").split()
    return sorted(name.replace(".networking.k8s.io", "").replace(".batch", "") for name in names)


class LogEnd(t.NamedTuple):
    """The last entry of the raft log, and the term at that time."""

    last_index: int
    term: int


def read_log_end(cluster: Cluster) -> LogEnd:
    """Return where the log of member 0 ends."""
    group = cluster.read_raft_metrics(0)["metadata_0"]
    return LogEnd(int(group["last_log_index"]), int(group["current_term"]))


def deploy_and_read_log_end(cluster: Cluster) -> LogEnd:
    """Deploy three members and return where their log ends."""
    deploy_cluster(cluster)
    wait_healthy(cluster)
    return read_log_end(cluster)


def list_surviving_writes(cluster: Cluster, writer: Writer) -> list[int]:
    """Return the writer's acknowledged numbers that all three members have."""
    hosts = writer.list_member_ips()
    assert len(hosts) == 3
    return sorted(set(writer.acknowledged) - set(writer.find_missing(hosts)))


def count_possible_extra_entries(timeouts: int, elections: int) -> int:
    """Return how many log entries may exist beyond one for each acknowledged write.

    A write that timed out may have been stored. A new leader adds an empty entry, and may commit the write
    that its predecessor refused.
    """
    return timeouts + 2 * elections


def assert_writes_match_log(cluster: Cluster, writer: Writer, result: Object, before: LogEnd) -> None:
    """Assert that the restored cluster has a write for every log entry of the backup, except its marker."""
    surviving = list_surviving_writes(cluster, writer)
    assert surviving == writer.acknowledged[: len(surviving)], "the restored writes have a gap"
    first_lost = min(writer.acknowledged[len(surviving) :], default=math.inf)
    extra = count_possible_extra_entries(
        sum(number <= first_lost for number in writer.timed_out),
        result["after"]["metadata_0"]["term"] - before.term,
    )
    entries = result["opened"]["metadata_0"]["last_log"] - before.last_index - 1
    assert len(surviving) <= entries <= len(surviving) + extra, (len(surviving), entries, extra)


def list_drill_leftovers(cluster: Cluster) -> list[str]:
    """Return the objects that this cluster's restore tests have left behind in any namespace."""
    kinds = "namespaces,persistentvolumes,persistentvolumeclaims,jobs,configmaps,services,statefulsets"
    objects = json.loads(
        kubectl("get", kinds, "-A", "-l", f"{LABEL_PREFIX}/drill={cluster.namespace}", "-o", "json")
    )["items"]
    return [f"{obj['kind']}/{obj['metadata']['name']}" for obj in objects]
