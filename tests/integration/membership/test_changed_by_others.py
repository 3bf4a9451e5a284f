# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Another tool has created, scaled or restored the cluster. The playbooks' hints make it healthy again."""

from __future__ import annotations

import json
import re

import pytest

from tests.integration.membership.support import recreate_pvcs_from_snapshots
from tests.integration.support.cluster import NAME, Cluster, Object, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.playbooks.call_health import get_reason_codes
from tests.integration.support.playbooks.hint_follower import follow_hint
from tests.real.support.members import RealCluster
from tests.support.messages import mentions

from .support import (
    assert_member_count,
    deploy_generation,
    expect_no_lost_writes,
    list_pod_restarts,
    read_pv_name,
    run_successfully,
    stop_all_members,
)

pytestmark = pytest.mark.long


def read_config_versions(cluster: Cluster) -> dict[str, object]:
    """Return what any write to the StatefulSet or a ConfigMap changes. A status update does not count."""
    meta = cluster.get("statefulset", NAME)["metadata"]
    config_maps = {
        item["metadata"]["name"]: item["metadata"]["resourceVersion"]
        for item in cluster.get("configmap")["items"]
    }
    return {"generation": meta["generation"], "annotations": meta.get("annotations"), **config_maps}


def test_scale_fails_naming_helm_as_the_config_map_owner_and_succeeds_with_the_hinted_option(
    cluster: Cluster,
) -> None:
    members = deploy_generation(cluster, "contract")
    # As in a chart: one mutable ConfigMap that Helm owns, and the update strategy OnDelete.
    config_map = members.get("configmap", f"{NAME}-config")
    chart_config = {**config_map, "metadata": {"name": f"{NAME}-config"}}
    apply = ["apply", "--server-side", "--field-manager=helm", "-n", members.namespace, "-f", "-"]
    kubectl(*apply, text=json.dumps(chart_config))
    strategy = {"spec": {"updateStrategy": {"type": "OnDelete", "rollingUpdate": None}}}
    kubectl("patch", "statefulset", NAME, "-n", members.namespace, "--type=merge", "-p", json.dumps(strategy))

    before, pods = read_config_versions(members), list_pod_restarts(members)
    for flags in (["--check"], []):
        failure = members.play("scale", *flags, quick=False, pc_replicas=5).failure()
        assert failure["reason"] == "field_conflict" and '"helm"' in failure["msg"], failure
    assert read_config_versions(members) == before

    run = follow_hint(members, failure, "scale", pc_replicas=5)
    assert run.exit_code == 0, run.output
    assert_member_count(members, 5)
    assert list_pod_restarts(members)[:3] == pods
    assert members.get("statefulset", NAME)["spec"]["updateStrategy"]["type"] == "OnDelete"


def assert_manual_scaling_is_reported(cluster: RealCluster, *runs: tuple[str, Object]) -> Object:
    """Assert that each playbook reports the manual scaling without writing. Return the last failure."""
    before = read_config_versions(cluster)
    for playbook, variables in runs:
        failure = cluster.play(playbook, quick=playbook == "deploy", **variables).failure()
        assert failure["reason"] == "replicas_changed", (playbook, failure)
        assert "pc_replicas=3" in failure["hint"] or "--replicas=3" in failure["hint"], (playbook, failure)
    assert read_config_versions(cluster) == before
    return failure


def check_manual_scaling_is_undone(members: RealCluster) -> None:
    status = ("status", {"pc_must_pass": True, "pc_min_free_percent": 0})
    with expect_no_lost_writes(members):
        members.scale(5)
        wait_until(lambda: members.find("pod", f"{NAME}-3").get("status", {}).get("containerStatuses"))
        failure = assert_manual_scaling_is_reported(
            members,
            status,
            ("recover", {"pc_wait_patience": 1}),
            ("scale", {"pc_replicas": 5}),
            ("deploy", {"pc_replicas": 5}),
            ("deploy", {}),
        )
        assert mentions(failure["hint"], "scale", "pc_replicas=3")
        run_successfully(members, "scale", pc_replicas=3)
        assert_member_count(members, 3)
        assert len(members.get("pvc")["items"]) == 3

        members.scale(1)
        wait_until(lambda: len(members.get("pods")["items"]) == 1)
        failure = assert_manual_scaling_is_reported(
            members, status, ("scale", {"pc_replicas": 3}), ("deploy", {"pc_replicas": 1})
        )
        assert follow_hint(members, failure, "status").exit_code == 0
        assert_member_count(members, 3)


def add_fourth_member_to_mounted_config(cluster: Cluster) -> None:
    """Edit the configuration by hand, because a server does not start unless its own id is listed."""
    volumes = cluster.get("statefulset", NAME)["spec"]["template"]["spec"]["volumes"]
    (volume,) = [each for each in volumes if "configMap" in each]
    config = cluster.get("configmap", volume["configMap"]["name"])
    config["data"]["server.toml"], count = re.subn(
        rf'"?3"? = "{NAME}-3(\.[^"]+)"', rf'\g<0>, 4 = "{NAME}-4\1"', config["data"]["server.toml"]
    )
    assert count == 1, config["data"]["server.toml"]
    config["metadata"] = {"name": "four-members", "namespace": cluster.namespace}
    kubectl("create", "-f", "-", text=json.dumps(config))
    volumes = [{**volume, "configMap": {"name": "four-members"}}]
    target = ("statefulset", NAME, "-n", cluster.namespace)
    kubectl("patch", *target, "-p", json.dumps({"spec": {"template": {"spec": {"volumes": volumes}}}}))
    kubectl("rollout", "status", *target)


def test_pods_that_joined_raft_after_a_manual_scale_up_are_removed_from_raft(cluster: Cluster) -> None:
    members = deploy_generation(cluster, "v0_4")
    add_fourth_member_to_mounted_config(members)
    members.scale(4)
    wait_until(lambda: all(4 in voters for voters in members.read_voters(1).values()), seconds=120)
    members.scale(3)
    wait_until(lambda: not members.find("pod", f"{NAME}-4"), seconds=120)
    wait_until(members.probe_health, lambda health: "voter_unexpected" in get_reason_codes(health))

    members.scale(4)
    kubectl("rollout", "status", "statefulset", NAME, "-n", members.namespace)
    failure = members.play("deploy").failure()
    assert failure["reason"] == "replicas_changed" and "kubectl" not in failure["hint"], failure
    run = follow_hint(members, failure, "scale", pc_gather=True)
    assert run.exit_code == 0, run.output
    assert_member_count(members, 3)


def check_restored_volumes_are_accepted(members: RealCluster) -> None:
    members.write_key("before", "kept")
    stop_all_members(members)
    recreate_pvcs_from_snapshots(members)
    members.scale(3)
    wait_until(
        lambda: {reason["code"] for reason in members.probe_health()["reasons"]} == {"claim_unknown"},
        seconds=150,
    )
    volumes = [read_pv_name(members, ordinal) for ordinal in members.ordinals]

    failure = members.play("deploy", pc_wait_patience=2).failure()
    assert mentions(failure["hint"], "recover"), failure
    assert run_successfully(members, "recover").changed == 0
    assert run_successfully(members, "recover", pc_confirm=NAME).changed and members.wait_until_healthy()

    # A single unrecorded volume can be compared with the others, so the recovery records it.
    key = "placement-center.robustmq.io/claims"
    record = json.loads(members.get("statefulset", NAME)["metadata"]["annotations"][key])
    one_unknown = json.dumps({**record, f"data-{NAME}-1": ["earlier", "earlier"]})
    kubectl("annotate", "statefulset", NAME, "-n", members.namespace, "--overwrite", f"{key}={one_unknown}")
    assert run_successfully(members, "recover", pc_confirm=NAME).changed
    assert json.loads(members.get("statefulset", NAME)["metadata"]["annotations"][key]) == record
    assert [read_pv_name(members, ordinal) for ordinal in members.ordinals] == volumes
    assert members.list_values(2, "before") == ["kept"]


def test_playbooks_undo_a_manual_statefulset_scaling_and_recover_accepts_pvcs_restored_from_snapshots(
    cluster: Cluster,
) -> None:
    members = deploy_generation(cluster, "contract")
    check_manual_scaling_is_undone(members)
    check_restored_volumes_are_accepted(members)
