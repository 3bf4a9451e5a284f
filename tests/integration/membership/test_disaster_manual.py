# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Follow the disaster runbook's steps for "If no playbook can run", and then return to the playbooks."""

from __future__ import annotations

import json
import pathlib

import pytest

from tests.integration.support.cluster import NAME, XFS, Cluster, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members import faults
from tests.integration.support.members.crashes import (
    HAS_OLD_LIMIT,
    TOO_LITTLE_MEMORY,
    break_new_pods,
    crash_members,
    list_memory_limits,
)
from tests.integration.support.playbooks.call_health import get_reason_codes
from tests.integration.support.playbooks.upgrade_runs import IMAGE_PREFIX, read_member_versions
from tests.real.support.members import QUICK_VARIABLES, RealCluster

from .support import (
    assert_member_count,
    cause_split_brain,
    delete_member_volumes,
    deploy_generation,
    expect_no_lost_writes,
    list_pod_restarts,
    list_pv_names,
    open_runbook,
    read_pv_name,
    stop_all_members,
)

pytestmark = pytest.mark.long


def write_marker(cluster: RealCluster) -> None:
    """Write one key, and wait until every member has it."""
    cluster.write_key("marker", "kept")
    wait_until(lambda: has_marker_on_all_members(cluster))


def has_marker_on_all_members(cluster: RealCluster) -> bool:
    return all(cluster.list_values(ordinal, "marker") == ["kept"] for ordinal in cluster.ordinals)


def wait_for_writable_members(cluster: RealCluster, *ordinals: int) -> None:
    """Wait until exactly these members have pods, and every raft group accepts writes."""
    pod_names = {f"{NAME}-{ordinal}" for ordinal in ordinals}

    def list_pod_names() -> set[str]:
        names = (pod["metadata"]["name"] for pod in cluster.get("pods")["items"])
        return {name for name in names if name.startswith(NAME)}

    wait_until(list_pod_names, lambda names: names == pod_names, 120)
    wait_until(cluster.probe_health, lambda health: health["writes_possible"], 120)


def test_manual_runbook_steps_raise_the_memory_limit_and_the_volume_size(
    cluster: Cluster, tmp_path: pathlib.Path
) -> None:
    members = deploy_generation(cluster, "v0_4", **XFS)
    runbook = open_runbook(members, tmp_path)
    runbook.edit_variables_file(**XFS)
    write_marker(members)

    # All members run out of memory.
    with break_new_pods(members, HAS_OLD_LIMIT, TOO_LITTLE_MEMORY):
        crash_members(members, *members.ordinals)
        runbook.run("crashing-edit")
        runbook.run("crashing-delete")
        members.wait_until_healthy()
    assert list_memory_limits(members) == ["8Gi"] * 3 and has_marker_on_all_members(members)

    resources = QUICK_VARIABLES["pc_resources"]
    runbook.edit_variables_file(
        pc_resources={**resources, "limits": {**resources["limits"], "memory": "8Gi"}}
    )
    runbook.run("crashing")
    runbook.run("crashing-strategy")
    assert members.get("statefulset", NAME)["spec"]["updateStrategy"]["type"] == "RollingUpdate"
    members.wait_until_healthy()

    # All volumes are full.
    with faults.fill_all_volumes(members):
        runbook.run("disk-manual")
        wait_until(
            lambda: {pvc["status"]["capacity"]["storage"] for pvc in members.get("pvc")["items"]},
            lambda sizes: sizes == {"40Gi"},
            240,
        )
        members.write_key("afterwards")

    runbook.run("disk-template")
    (template,) = members.get("statefulset", NAME)["spec"]["volumeClaimTemplates"]
    assert template["spec"]["resources"]["requests"]["storage"] == "40Gi"


@pytest.mark.parametrize("lost", [1, 3], ids=["first", "last"])
def test_manual_runbook_steps_start_two_members_without_the_lost_member(
    cluster: Cluster, tmp_path: pathlib.Path, lost: int
) -> None:
    members = deploy_generation(cluster, "v0_4")
    runbook = open_runbook(members, tmp_path)
    write_marker(members)
    stop_all_members(members)
    delete_member_volumes(members, lost)

    if lost == 1:
        runbook.run("skip-first-member")
    else:
        runbook.run("skip-last-member")
    wait_for_writable_members(members, *set(members.ordinals) - {lost})

    runbook.run("majority")
    assert_member_count(members, 3)
    assert has_marker_on_all_members(members)


def test_manual_runbook_steps_copy_the_last_volume_to_all_members_and_accept_the_copies(
    cluster: Cluster, tmp_path: pathlib.Path
) -> None:
    members = deploy_generation(cluster, "v0_4")
    runbook, volumes = open_runbook(members, tmp_path), list_pv_names(members)
    write_marker(members)
    kubectl("patch", "pv", *volumes, "-p", '{"spec":{"persistentVolumeReclaimPolicy":"Delete"}}')
    for ordinal in (1, 2):
        faults.corrupt_member(members, ordinal)

    listing = runbook.run("list-volumes")
    assert all(volume in listing for volume in volumes)
    runbook.run("copy-stop", {"VOLUMES": " ".join(volumes)})
    runbook.save("snapshot-file", "snapshot.yml", {"SNAPSHOT_CLASS": "ebs-snapshots"})
    runbook.run("copy-snapshot")
    runbook.save("pvc-file", "pvc.yml", {"STORAGE_CLASS": "ssd", "SIZE": QUICK_VARIABLES["pc_storage_size"]})
    runbook.run("copy-start")
    wait_until(members.probe_health, lambda health: get_reason_codes(health) == {"claim_unknown"}, 180)
    members.write_key("afterwards")
    assert has_marker_on_all_members(members)
    assert {members.get("pv", volume)["status"]["phase"] for volume in volumes} == {"Released"}

    pods = list_pod_restarts(members)
    runbook.run("accept-volumes")
    assert members.wait_until_healthy() and list_pod_restarts(members) == pods


def test_runbook_steps_undo_a_partial_and_a_complete_rollout(
    cluster: Cluster, tmp_path: pathlib.Path
) -> None:
    members = deploy_generation(cluster, "contract")
    runbook, image = open_runbook(members, tmp_path), f"{IMAGE_PREFIX}0.4.2-exit-at-start"

    # A crashing image has reached one member, and is rolled back by hand.
    with expect_no_lost_writes(members):
        kubectl("set", "image", f"statefulset/{NAME}", f"{NAME}={image}", "-n", members.namespace)
        wait_until(members.probe_health, lambda health: "pod_crashing" in get_reason_codes(health), 90)

        (pod,) = [line.split()[0] for line in runbook.run("version-stop").splitlines() if image in line]
        runbook.run("version-delete", {"POD_NAME": pod})
        runbook.run("version-resume")
        members.wait_until_healthy()
    assert read_member_versions(members) == ["0.4.0"] * 3

    # A wrong version has reached all members, and the playbook rolls it back.
    target = (f"statefulset/{NAME}", "-n", members.namespace)
    with expect_no_lost_writes(members):
        kubectl("set", "image", *target, f"{NAME}={IMAGE_PREFIX}0.4.1")
        kubectl("rollout", "status", *target)
        runbook.run("rollback")
    assert read_member_versions(members) == ["0.4.0"] * 3


def create_idle_broker(cluster: RealCluster) -> None:
    """Create a StatefulSet named ``broker``, whose pod is never scheduled."""
    labels = {"component": "broker"}
    pod_spec = {
        "schedulingGates": [{"name": "example.test/never"}],
        "containers": [{"name": "broker", "image": cluster.server.image}],
    }
    spec = {
        "selector": {"matchLabels": labels},
        "template": {"metadata": {"labels": labels}, "spec": pod_spec},
    }
    statefulset = {
        "apiVersion": "apps/v1",
        "kind": "StatefulSet",
        "metadata": {"name": "broker"},
        "spec": spec,
    }
    kubectl("create", "-n", cluster.namespace, "-f", "-", text=json.dumps(statefulset))


def test_manual_runbook_steps_stop_the_member_that_caused_a_split_brain(
    cluster: Cluster, tmp_path: pathlib.Path
) -> None:
    members = deploy_generation(cluster, "v0_4")
    runbook = open_runbook(members, tmp_path)
    write_marker(members)
    create_idle_broker(members)
    cause_split_brain(members)
    separate_volume = read_pv_name(members, 1)

    assert separate_volume in runbook.run("split-brain-brokers")
    assert members.get("statefulset", "broker")["spec"]["replicas"] == 0
    runbook.run("split-brain-stop")
    wait_until(
        lambda: "InvalidImageName" in json.dumps(members.get("pod", f"{NAME}-1")["status"]), seconds=120
    )
    wait_until(
        members.probe_health,
        lambda health: health["writes_possible"] and "split_brain" not in get_reason_codes(health),
        120,
    )

    runbook.run("split-brain")
    assert_member_count(members, 3)
    assert has_marker_on_all_members(members)
    assert members.get("pv", separate_volume)["status"]["phase"] == "Released"
