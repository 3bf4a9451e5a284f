# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hints of ``deploy`` on a cluster that exists or has existed."""

from __future__ import annotations

import json

from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.eventually import wait_until


def test_class_differs_hint_offers_a_deploy_command_that_leaves_the_storage_class_unmanaged(user):
    advice = user.fail("class_differs", "deploy", "--check", pc_storage_parameters={"type": "gp2"})
    user.paste(advice, "pc_storage_class_managed=false")


def test_claim_template_changed_hint_offers_a_deploy_command_with_the_current_pvc_size(user):
    advice = user.fail("claim_template_changed", "deploy", pc_storage_size="5Gi")
    assert user.paste(advice, "pc_storage_size=1Gi").changed == 0


def test_replicas_changed_hint_offers_a_deploy_command_with_the_current_replica_count(user):
    advice = user.fail("replicas_changed", "deploy", pc_replicas=5)
    assert user.paste(advice, "pc_replicas=3").changed == 0


def test_field_conflict_names_the_field_manager_and_the_offered_pc_force_resets_the_field(user):
    selector = user.cluster.get("pdb", NAME)["spec"]["selector"]
    pdb = {
        "apiVersion": "policy/v1",
        "kind": "PodDisruptionBudget",
        "metadata": {"name": NAME, "namespace": user.cluster.namespace},
        "spec": {"maxUnavailable": 2, "selector": selector},
    }
    apply = ("apply", "--server-side", "--force-conflicts", "--field-manager=gitops", "-f", "-")
    kubectl(*apply, text=json.dumps(pdb))
    advice = user.fail("field_conflict", "deploy")
    assert "gitops" in advice.message
    user.paste(advice, "pc_force=true")
    assert user.cluster.get("pdb", NAME)["spec"]["maxUnavailable"] == 1


def test_members_orphaned_hint_offers_a_deploy_command_that_adopts_the_running_pods(user):
    pod_uids = [pod["metadata"]["uid"] for pod in list_member_pods(user)]
    kubectl("delete", "statefulset", NAME, "-n", user.cluster.namespace, "--cascade=orphan")
    advice = user.fail("members_orphaned", "deploy", pc_image="")
    user.paste(advice, f"pc_image={user.variables['pc_image']}")
    user.assert_no_problem()
    assert [pod["metadata"]["uid"] for pod in list_member_pods(user)] == pod_uids


def test_deploy_of_a_changed_pod_template_at_zero_replicas_succeeds_after_the_hinted_kubectl_command(user):
    user.cluster.scale(0)
    wait_until(lambda: not list_member_pods(user))
    user.variables["pc_env"] = {"CHANGED_AT": "zero"}
    user.paste(user.fail("template_changed", "deploy"), "kubectl")
    user.assert_no_problem()
    user.succeed("deploy")
    assert all("CHANGED_AT" in json.dumps(pod["spec"]) for pod in list_member_pods(user))


def test_image_unnamed_hint_after_destroy_offers_a_deploy_command_with_the_previous_image(user):
    user.succeed("destroy", pc_confirm=NAME)
    user.paste(user.fail("image_unnamed", "deploy", pc_image=""), f"pc_image={user.variables['pc_image']}")
    user.assert_no_problem()


def list_member_pods(user):
    pods = (user.cluster.find("pod", f"{NAME}-{ordinal}") for ordinal in user.cluster.ordinals)
    return [pod for pod in pods if pod]
