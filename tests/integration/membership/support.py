# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Helpers for the tests that add, remove, stop and recover members."""

from __future__ import annotations

import contextlib
import json
import pathlib
import typing as t
from collections.abc import Iterator

from tests.integration.support.cluster import GENERATIONS, NAME, Cluster, Object, PlaybookResult, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.duties import list_duties
from tests.integration.support.members.volume_guard import let_start_empty
from tests.integration.support.playbooks.call_health import get_reason_codes
from tests.integration.support.playbooks.runbook import Runbook
from tests.integration.support.playbooks.upgrade_runs import wait_for_writes
from tests.real.support.flood import WriteFlood
from tests.real.support.members import QUICK_VARIABLES, STEP_TIMEOUTS, RealCluster, RealWriter
from tests.real.support.servers import Server, read_server_from_environment

REAL_SERVER = read_server_from_environment()
PROFILES = [REAL_SERVER.profile] if REAL_SERVER else [profile for profile, _image, _groups in GENERATIONS]
# Module options for the runs that are killed after each write.
KILLED_RUN_OPTIONS: Object = {"stable_seconds": 0, "step_timeout": 120, "wait_patience": 8}


def deploy_generation(cluster: Cluster, profile: str, **variables: t.Any) -> RealCluster:
    """Deploy the real server if one is configured, or else the reference member for this profile."""
    if REAL_SERVER:
        REAL_SERVER.skip_unless_profile(profile, "the test is for another server generation")
    image = next(image for name, image, _groups in GENERATIONS if name == profile)
    deployed = RealCluster.for_server(REAL_SERVER or Server(profile, image, image), cluster.namespace)
    deployed.ordinals = cluster.ordinals = (0, 1, 2) if profile == "contract" else deployed.ordinals
    deployed.play_successfully("deploy", **variables)
    return deployed


def run_successfully(cluster: RealCluster, playbook: str, *flags: str, **variables: t.Any) -> PlaybookResult:
    """Run a playbook with short timeouts but no other test defaults, and assert that it succeeds."""
    return cluster.play_successfully(playbook, *flags, quick=False, **{**STEP_TIMEOUTS, **variables})


def run_expecting_refusal(cluster: RealCluster, playbook: str, **variables: t.Any) -> str:
    """Assert that a playbook fails without changing anything, and return its reason code."""
    failure = cluster.play(playbook, quick=playbook == "deploy", **{**STEP_TIMEOUTS, **variables}).failure()
    assert not failure["changed"], failure
    return str(failure["reason"])


def assert_member_count(cluster: RealCluster, count: int) -> None:
    """Assert that the cluster is healthy with ``count`` members, and that all are voters in every group.

    Updates ``cluster.ordinals`` to match.
    """
    first = cluster.ordinals[0]
    cluster.ordinals = tuple(range(first, first + count))
    assert [member["ordinal"] for member in cluster.wait_until_healthy()["members"]] == list(cluster.ordinals)
    for ordinal in cluster.ordinals:
        assert {tuple(voters) for voters in cluster.read_voters(ordinal).values()} == {
            tuple(range(1, count + 1))
        }


def list_pod_restarts(cluster: RealCluster) -> list[tuple[str, int]]:
    """Return the UID and restart count of each member's pod. Any restart changes the result."""
    return [
        (pod["metadata"]["uid"], pod["status"]["containerStatuses"][0]["restartCount"])
        for pod in cluster.list_member_pods()
    ]


def build_resources(cpu: str) -> Object:
    """Return ``pc_resources`` with this CPU request, and with higher limits than the deployment has."""
    return {"requests": {"cpu": cpu, "memory": "64Mi"}, "limits": {"cpu": "1000", "memory": "1100Mi"}}


def choose_write_pause(cluster: RealCluster) -> float | None:
    """Return the writer's pause for an operation during which a member is down for 20 seconds or more.

    RobustMQ's raft log does not last that long at the default rate, so the playbooks would fail.
    """
    return None if cluster.profile == "contract" else 0.1


@contextlib.contextmanager
def expect_no_lost_writes(cluster: RealCluster, pause: float | None = None) -> Iterator[RealWriter]:
    """Write continuously during the block, then assert that every member has all acknowledged writes."""
    with RealWriter(cluster, pause) as writer:
        wait_for_writes(writer)
        yield writer
        wait_for_writes(writer)
    assert writer.count_lost_by_member() == {}
    print(f"0 of {len(writer.acknowledged)} lost; longest gap {writer.longest_gap_seconds:.2f} s")


def write_past_log_retention(cluster: RealCluster) -> WriteFlood:
    """Write more entries than RobustMQ 0.4 keeps in its raft log. Other versions get only 50 writes."""
    with WriteFlood(cluster, "old") as flood:
        flood.wait_for_count(1300 if cluster.profile == "v0_4" else 50, 180)
    if "log-hold" in list_duties(cluster.get("statefulset", NAME)["spec"]["template"]):
        with WriteFlood(cluster, "further", max_rate=150):  # the log hold delays the first purge
            wait_until(
                lambda: all(
                    cluster.read_raft_metrics(each)["metadata_0"]["purged"] for each in cluster.ordinals
                ),
                seconds=180,
                pause=1,
            )
    return flood


def read_pv_name(cluster: Cluster, ordinal: int) -> str:
    """Return the name of the PersistentVolume that a member's PVC is bound to."""
    return str(cluster.get("pvc", f"data-{NAME}-{ordinal}")["spec"]["volumeName"])


def list_pv_names(cluster: Cluster) -> list[str]:
    """Return the names of the members' PersistentVolumes in ordinal order."""
    return [read_pv_name(cluster, ordinal) for ordinal in cluster.ordinals]


def stop_all_members(cluster: RealCluster) -> None:
    """Stop all members at once with kubectl, without the collection."""
    cluster.scale(0)
    wait_until(lambda: cluster.get("statefulset", NAME)["status"]["observedGeneration"] > 1)
    kubectl("delete", "pods", "-l", f"component={NAME}", "-n", cluster.namespace, check=False)
    wait_until(
        lambda: not any(cluster.find("pod", f"{NAME}-{ordinal}") for ordinal in cluster.ordinals), seconds=90
    )


def delete_member_volumes(cluster: Cluster, *ordinals: int) -> None:
    """Delete the PVCs and PersistentVolumes of these members, which must already be stopped."""
    for ordinal in ordinals:
        kubectl(
            "patch",
            "pv",
            read_pv_name(cluster, ordinal),
            "-p",
            '{"spec":{"persistentVolumeReclaimPolicy":"Delete"}}',
        )
        kubectl("delete", "pvc", f"data-{NAME}-{ordinal}", "-n", cluster.namespace)


def cause_split_brain(cluster: RealCluster) -> None:
    """Let the first of three members bootstrap a separate cluster on an empty volume."""
    stop_all_members(cluster)
    delete_member_volumes(cluster, cluster.ordinals[0])
    cluster.scale(1)
    let_start_empty(cluster, cluster.ordinals[0])
    wait_until(cluster.probe_health, lambda health: health["writes_possible"], 120)
    cluster.scale(3)
    wait_until(cluster.probe_health, lambda health: "split_brain" in get_reason_codes(health), 120)


def open_runbook(cluster: RealCluster, folder: pathlib.Path) -> Runbook:
    """Return the disaster runbook, with a ``cluster.yml`` that has the variables of ``deploy_generation``."""
    return Runbook(cluster, folder, {**QUICK_VARIABLES, "pc_image": cluster.server.image})


def recreate_pvcs_from_snapshots(cluster: RealCluster) -> None:
    """Give the stopped members new PVCs with their data, as a backup tool does. The old volumes remain."""
    pvcs = cluster.get("pvc")["items"]
    create = ["create", "-n", cluster.namespace, "-f", "-"]
    for pvc in pvcs:
        name = pvc["metadata"]["name"]
        spec = {"volumeSnapshotClassName": "ebs-snapshots", "source": {"persistentVolumeClaimName": name}}
        snapshot = {"apiVersion": "snapshot.storage.k8s.io/v1", "kind": "VolumeSnapshot", "spec": spec}
        kubectl(*create, text=json.dumps({**snapshot, "metadata": {"name": name}}))
    wait_until(
        lambda: all(
            item.get("status", {}).get("readyToUse") for item in cluster.get("volumesnapshot")["items"]
        ),
        seconds=120,
    )
    kubectl("delete", "pvc", "--all", "-n", cluster.namespace)
    for pvc in pvcs:
        name = pvc["metadata"]["name"]
        del pvc["spec"]["volumeName"]
        source = {"apiGroup": "snapshot.storage.k8s.io", "kind": "VolumeSnapshot", "name": name}
        metadata = {"name": name, "labels": pvc["metadata"]["labels"]}
        kubectl(
            *create,
            text=json.dumps({**pvc, "metadata": metadata, "spec": {**pvc["spec"], "dataSource": source}}),
        )
