# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""No member and no broker is stopped if a ResourceQuota would reject its new pod."""

import json

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.rbac.model import Permission

from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.playbooks.backup_runs import RESTIC, create_repository
from tests.integration.support.quotas import limit_namespace
from tests.real.support.broker import POD
from tests.support.messages import mentions

from .support import (
    assert_messages_kept,
    assert_refused_with_all_pods_running,
    deploy_with_messages,
    read_pod_uids,
)

pytestmark = pytest.mark.long

RESTART_BROKER = {"pc_broker_action": "restart"}


def build_resources(memory="64Mi", cpu="20m"):
    return {"requests": {"cpu": cpu, "memory": memory}, "limits": {"cpu": "2000m", "memory": "1Gi"}}


def assert_quota_refuses(members, quota, playbook, *flags, **variables):
    text = assert_refused_with_all_pods_running(members, playbook, "quota_exceeded", *flags, **variables)
    assert mentions(text, quota), text


def test_quota_stops_a_playbook_before_any_pod_only_if_it_would_reject_the_new_pod(members, operator):
    account = operator("operator", without=Permission("list", "resourcequotas"))
    # A member that could change its node needs quota for a helper pod.
    broker = deploy_with_messages(members, pc_node_selector={"kubernetes.io/hostname": "node-1"})
    members.play_successfully("broker", pc_broker_resources=build_resources())
    create_repository(members)
    with limit_namespace(members, "memory", "requests.memory=356Mi"):  # the four pods use 256Mi
        check_larger_pods_are_refused(members)
    with limit_namespace(members, "exceeded", "requests.memory=255Mi"):
        check_exceeded_quota_allows_only_a_resize(members)
        check_account_that_may_not_list_quotas_is_rejected(members, account)
    with limit_namespace(members, "full", "pods=4,requests.memory=256Mi"):
        with limit_namespace(members, "jobs", "pods=0", "--scopes=Terminating"):
            check_unchanged_pods_restart(members)
        check_limit_range_default_counts(members)
    with limit_namespace(members, "exact", "requests.memory=352Mi"):
        check_helper_pod_gives_up_its_quota(members)
    assert_messages_kept(broker)


def check_larger_pods_are_refused(members):
    for flags in (["--check"], []):
        assert_quota_refuses(
            members, "memory", "broker", *flags, pc_broker_resources=build_resources("165Mi")
        )
    larger = build_resources("98Mi")  # only two members would fit
    assert_quota_refuses(members, "memory", "upgrade", pc_resources=larger)
    assert_quota_refuses(members, "memory", "deploy", "--check", pc_resources=larger)


def check_exceeded_quota_allows_only_a_resize(members):
    for playbook, variables in (
        ("broker", RESTART_BROKER),
        ("restart", {}),
        ("upgrade", {"pc_env": {"CHANGED": "1"}}),
        ("backup", {"pc_backup_source": "cold", **RESTIC}),
        ("fence", {"pc_ordinal": 3}),
        ("replace_member", {"pc_ordinal": 3, "pc_discard": f"{NAME}-3", "pc_fill": "join"}),
    ):
        assert_quota_refuses(members, "exceeded", playbook, **variables)
    before = read_pod_uids(members)
    members.play_successfully("upgrade", pc_resources=build_resources(cpu="30m"))
    assert read_pod_uids(members) == before
    assert members.get("pod", f"{NAME}-1")["spec"]["containers"][0]["resources"]["requests"]["cpu"] == "30m"
    assert_quota_refuses(members, "exceeded", "rollback")


def check_account_that_may_not_list_quotas_is_rejected(members, account):
    for playbook, variables in (("restart", {}), ("broker", RESTART_BROKER)):
        failure = members.play(playbook, "--check", pc_kubeconfig=account.kubeconfig, **variables).failure()
        assert failure["reason"] == "forbidden" and mentions(failure["msg"], "resourcequotas"), failure


def check_unchanged_pods_restart(members):
    before = read_pod_uids(members)
    members.play_successfully("restart", pc_ordinal=3)
    members.play_successfully("broker", **RESTART_BROKER)
    assert {name for name, uid in read_pod_uids(members).items() if before[name] != uid} == {POD, f"{NAME}-3"}


def check_limit_range_default_counts(members):
    """The full quota rejects the dry run, so only the prediction can show that the next pod uses storage."""
    limits = [{"type": "Container", "default": {"ephemeral-storage": "1Gi"}}]
    limit_range = {
        "apiVersion": "v1",
        "kind": "LimitRange",
        "metadata": {"name": "all"},
        "spec": {"limits": limits},
    }
    kubectl("create", "-n", members.namespace, "-f", "-", text=json.dumps(limit_range))
    with limit_namespace(members, "storage", "limits.ephemeral-storage=2Gi"):
        assert_quota_refuses(members, "storage", "restart")
        members.play_successfully("restart", "--check", pc_ordinal=3)
    kubectl("delete", "limitrange", "all", "-n", members.namespace)


def check_helper_pod_gives_up_its_quota(members):
    """The last member's larger pod fits only without the pod that keeps its volume mounted."""
    run = members.play_successfully("upgrade", pc_resources=build_resources("96Mi"), pc_in_place=False)
    assert "no room for helper pods" in run.output, run.output
    assert members.get("quota", "exact")["status"]["used"] == {"requests.memory": "352Mi"}
