# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restores as a person starts them, and what kubectl says of them afterwards."""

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
    """The playbook; ``typed``: with both confirmations."""
    return cluster.play("restore", *flags, quick=False, **_build_variables(backup, confirm, variables))


def start_restore(cluster: Cluster, backup: str, **variables: t.Any) -> PlaybookProcess:
    """Begin, and return at once."""
    return PlaybookProcess(cluster, "restore", _build_variables(backup, True, variables))


def _build_variables(backup: str, typed: bool, variables: Object) -> Object:
    words = {"pc_confirm": NAME, "pc_confirm_backup": backup} if typed else {}
    return {**RESTORE_TIMEOUTS, "pc_backup_id": backup, **words, **variables}


def read_journal(cluster: Cluster) -> Object:
    """What the restore has noted; empty where there is no note."""
    found = cluster.find("configmap", f"{NAME}-restore")
    return t.cast(Object, json.loads(found["data"]["journal.json"])) if found else {}


def read_bound_pv_names(cluster: Cluster) -> dict[int, str]:
    """Ordinal -> volume that its claim is bound to."""
    found = {
        c["metadata"]["name"].removeprefix(PVC_PREFIX): c
        for c in cluster.get("pvc")["items"]
        if c["metadata"]["name"].startswith(PVC_PREFIX)
    }
    return {
        int(o): c["spec"]["volumeName"]
        for o, c in found.items()
        if c.get("status", {}).get("phase") == "Bound"
    }


def read_all_pvs() -> dict[str, Object]:
    """Every volume of the cluster, by name."""
    return {v["metadata"]["name"]: v for v in json.loads(kubectl("get", "pv", "-o", "json"))["items"]}


def destroy_members_and_data(cluster: Cluster) -> None:
    """All members, their claims and their volumes are gone, as by somebody who had meant another cluster."""
    mine = read_bound_pv_names(cluster)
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
    kubectl("delete", "pvc", "-n", cluster.namespace, *(f"{PVC_PREFIX}{o}" for o in mine))


def roll_back_restore(cluster: Cluster, backup: str) -> PlaybookResult:
    """The playbook, told to go back."""
    return run_restore(cluster, backup, pc_restore_rollback=True)


def list_restore_leftovers(
    cluster: Cluster, kinds: str = "job,pod,configmap,persistentvolumeclaim,networkpolicy"
) -> list[str]:
    """What a restore has made that is neither a member's nor a kept volume."""
    label = "placement-center.robustmq.io/restore"
    found = kubectl("get", kinds, "-n", cluster.namespace, "-l", label, "-o", "name").split()
    return sorted(name.replace(".networking.k8s.io", "").replace(".batch", "") for name in found)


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
    """Of the acknowledged numbers those that every member has."""
    hosts = writer.list_member_ips()
    assert len(hosts) == 3
    return sorted(set(writer.acknowledged) - set(writer.find_missing(hosts)))


def count_possible_extra_entries(timeouts: int, elections: int) -> int:
    """Return how many log entries may exist beyond one for each acknowledged write.

    A write that timed out may have been stored. A new leader adds an empty entry, and may commit the write
    that its predecessor refused.
    """
    return timeouts + 2 * elections


def assert_writes_match_log(cluster: Cluster, writer: Writer, found: Object, before: LogEnd) -> None:
    """Assert that the restored cluster has a write for every log entry of the backup, except its marker."""
    kept = list_surviving_writes(cluster, writer)
    assert kept == writer.acknowledged[: len(kept)], "the restored writes have a gap"
    first_lost = min(writer.acknowledged[len(kept) :], default=math.inf)
    extra = count_possible_extra_entries(
        sum(number <= first_lost for number in writer.timed_out),
        found["after"]["metadata_0"]["term"] - before.term,
    )
    entries = found["opened"]["metadata_0"]["last_log"] - before.last_index - 1
    assert len(kept) <= entries <= len(kept) + extra, (len(kept), entries, extra)


def list_drill_leftovers(cluster: Cluster) -> list[str]:
    """Whatever drills of this cluster have made, anywhere."""
    kinds = "namespaces,persistentvolumes,persistentvolumeclaims,jobs,configmaps,services,statefulsets"
    found = json.loads(
        kubectl("get", kinds, "-A", "-l", f"{LABEL_PREFIX}/drill={cluster.namespace}", "-o", "json")
    )["items"]
    return [f"{o['kind']}/{o['metadata']['name']}" for o in found]
