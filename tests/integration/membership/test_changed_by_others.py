# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster that another tool has created, scaled or restored: the advice leads to a healthy one."""

from __future__ import annotations

import json
import re

import pytest

from tests.integration.membership.support import recreate_pvcs_from_snapshots
from tests.integration.support.cluster import NAME, Cluster, Object, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.playbooks.call_health import reason_codes
from tests.integration.support.playbooks.hint_follower import follow_hint
from tests.messages import mentions
from tests.real.support.members import RealCluster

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


def test_scale_names_the_owner_of_the_configuration_and_takes_it_over_on_request(cluster: Cluster) -> None:
    three = deploy_generation(cluster, "contract")
    # As in a chart: one mutable ConfigMap that Helm owns, and the update strategy OnDelete.
    config_map = three.get("configmap", f"{NAME}-config")
    chart_config = {**config_map, "metadata": {"name": f"{NAME}-config"}}
    apply = ["apply", "--server-side", "--field-manager=helm", "-n", three.namespace, "-f", "-"]
    kubectl(*apply, text=json.dumps(chart_config))
    strategy = {"spec": {"updateStrategy": {"type": "OnDelete", "rollingUpdate": None}}}
    kubectl("patch", "statefulset", NAME, "-n", three.namespace, "--type=merge", "-p", json.dumps(strategy))

    before, pods = read_config_versions(three), list_pod_restarts(three)
    for flags in (["--check"], []):
        failure = three.play("scale", *flags, quick=False, pc_replicas=5).failure()
        assert failure["reason"] == "field_conflict" and '"helm"' in failure["msg"], failure
    assert read_config_versions(three) == before

    run = follow_hint(three, failure, "scale", pc_replicas=5)
    assert run.exit_code == 0, run.output
    assert_member_count(three, 5)
    assert list_pod_restarts(three)[:3] == pods
    assert three.get("statefulset", NAME)["spec"]["updateStrategy"]["type"] == "OnDelete"


def expect_the_same_way_back(cluster: RealCluster, *runs: tuple[str, Object]) -> Object:
    """Assert that each playbook reports the manual scaling without writing. Return the last failure."""
    before = read_config_versions(cluster)
    for playbook, variables in runs:
        failure = cluster.play(playbook, quick=playbook == "deploy", **variables).failure()
        assert failure["reason"] == "replicas_changed", (playbook, failure)
        assert "pc_replicas=3" in failure["hint"] or "--replicas=3" in failure["hint"], (playbook, failure)
    assert read_config_versions(cluster) == before
    return failure


def check_manual_scaling_is_undone(three: RealCluster) -> None:
    status = ("status", {"pc_must_pass": True, "pc_min_free_percent": 0})
    with expect_no_lost_writes(three):
        three.scale(5)
        wait_until(lambda: three.find("pod", f"{NAME}-3").get("status", {}).get("containerStatuses"))
        failure = expect_the_same_way_back(
            three,
            status,
            ("recover", {"pc_wait_patience": 1}),
            ("scale", {"pc_replicas": 5}),
            ("deploy", {"pc_replicas": 5}),
            ("deploy", {}),
        )
        assert mentions(failure["hint"], "scale", "pc_replicas=3")
        run_successfully(three, "scale", pc_replicas=3)
        assert_member_count(three, 3)
        assert len(three.get("pvc")["items"]) == 3

        three.scale(1)
        wait_until(lambda: len(three.get("pods")["items"]) == 1)
        failure = expect_the_same_way_back(
            three, status, ("scale", {"pc_replicas": 3}), ("deploy", {"pc_replicas": 1})
        )
        assert follow_hint(three, failure, "status").exit_code == 0
        assert_member_count(three, 3)


def add_fourth_member_to_mounted_config(cluster: Cluster) -> None:
    """Edit the configuration by hand, because a server does not start unless its own id is listed."""
    (volume,) = cluster.get("statefulset", NAME)["spec"]["template"]["spec"]["volumes"]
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
    three = deploy_generation(cluster, "v0_4")
    add_fourth_member_to_mounted_config(three)
    three.scale(4)
    wait_until(lambda: all(4 in voters for voters in three.read_voters(1).values()), seconds=120)
    three.scale(3)
    wait_until(lambda: not three.find("pod", f"{NAME}-4"), seconds=120)
    wait_until(three.probe_health, lambda health: "voter_unexpected" in reason_codes(health))

    three.scale(4)
    kubectl("rollout", "status", "statefulset", NAME, "-n", three.namespace)
    failure = three.play("deploy").failure()
    assert failure["reason"] == "replicas_changed" and "kubectl" not in failure["hint"], failure
    run = follow_hint(three, failure, "scale", pc_gather=True)
    assert run.exit_code == 0, run.output
    assert_member_count(three, 3)


def check_restored_volumes_are_accepted(three: RealCluster) -> None:
    three.write_key("before", "kept")
    stop_all_members(three)
    recreate_pvcs_from_snapshots(three)
    three.scale(3)
    wait_until(
        lambda: {reason["code"] for reason in three.probe_health()["reasons"]} == {"claim_unknown"},
        seconds=150,
    )
    volumes = [read_pv_name(three, ordinal) for ordinal in three.ordinals]

    failure = three.play("deploy", pc_wait_patience=2).failure()
    assert mentions(failure["hint"], "recover"), failure
    assert run_successfully(three, "recover").changed == 0
    assert run_successfully(three, "recover", pc_confirm=NAME).changed and three.wait_until_healthy()

    # A single unrecorded volume can be compared with the others, so the recovery records it.
    key = "placement-center.robustmq.io/claims"
    record = json.loads(three.get("statefulset", NAME)["metadata"]["annotations"][key])
    one_unknown = json.dumps({**record, f"data-{NAME}-1": ["earlier", "earlier"]})
    kubectl("annotate", "statefulset", NAME, "-n", three.namespace, "--overwrite", f"{key}={one_unknown}")
    assert run_successfully(three, "recover", pc_confirm=NAME).changed
    assert json.loads(three.get("statefulset", NAME)["metadata"]["annotations"][key]) == record
    assert [read_pv_name(three, ordinal) for ordinal in three.ordinals] == volumes
    assert three.list_values(2, "before") == ["kept"]


def test_manual_scaling_is_undone_and_restored_volumes_are_accepted(cluster: Cluster) -> None:
    three = deploy_generation(cluster, "contract")
    check_manual_scaling_is_undone(three)
    check_restored_volumes_are_accepted(three)
