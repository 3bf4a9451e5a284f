# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""New resources for the running broker."""

from __future__ import annotations

import pytest

from tests.integration.support.cluster import kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.playbooks.pending_resize import (
    build_oversized_resources,
    check_members_pending_resize_is_reported,
    has_pending_resize,
)
from tests.integration.support.services.admission import reject_pods
from tests.real.support.broker import POD

from .support import assert_messages_kept, deploy_with_messages, read_broker_limit, read_pod_uids

pytestmark = pytest.mark.long


def build_variables(limit, cpu="20m"):
    return {"pc_broker_resources": {"requests": {"cpu": cpu, "memory": "64Mi"}, "limits": {"memory": limit}}}


def read_strategy(members):
    return members.get("statefulset", "broker")["spec"]["updateStrategy"]["type"]


def test_higher_broker_memory_limit_needs_no_restart_even_if_the_run_is_killed(members, operator):
    account = {"pc_kubeconfig": operator("operator").kubeconfig}
    broker, pods = deploy_with_messages(members), read_pod_uids(members)
    plan = members.play_successfully("broker", "--check", **build_variables("4Gi")).output
    assert f"resize pod {POD} in place" in plan and "disconnects" not in plan
    members.play_successfully("broker", **build_variables("4Gi"), **account)
    assert read_broker_limit(members) == "4Gi"

    process = members.start_playbook("broker", **build_variables("5Gi"))
    process.wait_until(lambda: read_strategy(members) == "OnDelete", "the strategy OnDelete")
    process.kill()
    members.play_successfully("broker", **build_variables("5Gi"))
    assert (read_broker_limit(members), read_strategy(members)) == ("5Gi", "RollingUpdate")
    assert members.play_successfully("broker").changed == 0 and read_pod_uids(members) == pods

    run = members.play_successfully("broker", **build_variables("3Gi"))
    assert "lowering the memory limit" in run.output and read_pod_uids(members)[POD] != pods[POD]
    assert_messages_kept(broker)


def test_broker_resize_falls_back_to_a_restart_if_the_node_cannot_resize_the_pod(members):
    broker = deploy_with_messages(members)
    pods, node = read_pod_uids(members), members.get("pod", POD)["spec"]["nodeName"]
    all_cpu = kubectl("get", "node", node, "-o", "jsonpath={.status.allocatable.cpu}")
    process = members.start_playbook("broker", **build_variables("3Gi", cpu=all_cpu))
    process.wait_for_output("cannot resize the broker in place")
    process.wait_for_output("disconnects all MQTT clients")
    process.kill()

    members.play_successfully("broker", **build_variables("3Gi"))
    wait_until(lambda: read_strategy(members) == "RollingUpdate")
    assert {**read_pod_uids(members), POD: pods[POD]} == pods
    assert_messages_kept(broker)


def test_resize_that_cannot_be_cancelled_is_reported_and_stops_no_pod_that_could_not_return(members):
    """A policy stands in for Kubernetes 1.33, which rejects every resize that lowers a memory limit."""
    broker = deploy_with_messages(members)
    old, new = (
        f"quantity({each}.spec.containers[0].resources.limits.memory)" for each in ("oldObject", "object")
    )
    with reject_pods(members.namespace, f"{new}.isLessThan({old})", "UPDATE", "pods/resize"):
        check_members_pending_resize_is_reported(members)

        pods, resources = read_pod_uids(members), build_oversized_resources(members, POD)
        run = members.play("broker", pc_broker_resources=resources)
        assert run.failure()["reason"] == "node_too_small" and "could not be cancelled" in run.output, (
            run.output
        )
        assert read_pod_uids(members)[POD] == pods[POD] and has_pending_resize(members, POD)
        members.play_successfully("broker", pc_broker_action="restart")
        assert not has_pending_resize(members, POD)
    assert_messages_kept(broker)
