# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hints that a user meets before the first cluster is running."""

from __future__ import annotations

import json
import re

from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.rbac.model import Permission

from tests.integration.support.access.operator_account import write_kubeconfig
from tests.integration.support.cluster import kubectl
from tests.integration.support.playbooks.restore_runs import read_bound_pv_names
from tests.integration.support.playbooks.user import IMAGE


def test_unknown_pc_variable_fails_with_a_spelling_suggestion_and_a_hint_to_declare_it_as_your_own(new_user):
    advice = new_user.fail("variable_unknown", "status", pc_max_lags=5, pc_team="queue")
    assert "pc_max_lag?" in advice.message and "pc_own_variables" in advice.hint
    new_user.succeed("status", pc_max_lag=5, pc_team="queue", pc_own_variables=["pc_team"])


def test_unreachable_hint_for_a_mistyped_context_names_a_working_context(new_user):
    context = kubectl("config", "current-context").strip()
    advice = new_user.fail("unreachable", "status", pc_context=context[:-1])
    new_user.succeed("status", pc_context=re.search(r"pc_context=([\w@-]+)", advice.hint)[1])


def test_unauthorized_hint_points_to_the_kubeconfig_and_a_new_token_fixes_the_run(
    new_user, operator, tmp_path
):
    account = operator("observer")
    config = json.loads((tmp_path / "operator.kubeconfig").read_text())
    config["users"][0]["user"]["token"] = "expired"
    (tmp_path / "operator.kubeconfig").write_text(json.dumps(config))
    advice = new_user.fail("unauthorized", "status", pc_kubeconfig=account.kubeconfig)
    assert "kubeconfig" in advice.hint
    new_kubeconfig = write_kubeconfig(new_user.cluster.namespace, "operator", tmp_path)
    new_user.succeed("status", pc_kubeconfig=new_kubeconfig)


def test_forbidden_message_names_the_rbac_permission_that_fixes_the_run(new_user, operator):
    account = operator("observer", without=Permission("get", "statefulsets"))
    advice = new_user.fail("forbidden", "status", pc_kubeconfig=account.kubeconfig)
    permission_match = re.search(r'cannot (\w+) resource "(\S+)" in API group "(\S*)"', advice.message)
    assert permission_match, advice
    rule = {
        "verbs": [permission_match[1]],
        "resources": [permission_match[2]],
        "apiGroups": [permission_match[3]],
    }
    role = {"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "Role", "rules": [rule]}
    account.grant({**role, "metadata": {"name": "from-the-message"}})
    new_user.succeed("status", pc_kubeconfig=account.kubeconfig)


def test_hints_for_a_missing_statefulset_a_full_quota_and_leftover_volumes_lead_to_a_running_cluster(
    new_user,
):
    advice = new_user.diagnose("set_missing")
    check_quota_exceeded(new_user)
    new_user.paste(advice, "deploy")
    new_user.assert_no_problem()
    check_volumes_left(new_user)


def check_quota_exceeded(user):
    """Create the namespace with too small a quota, then raise the quota to the size in the message."""
    namespace = user.cluster.namespace
    kubectl("create", "namespace", namespace)
    kubectl("create", "quota", "team", "--hard=requests.storage=2Gi", "-n", namespace)
    advice = user.fail("quota_exceeded", "deploy", "--check")
    assert "team" in advice.message and "3Gi" in advice.message, advice
    kubectl("patch", "quota", "team", "-n", namespace, "-p", '{"spec":{"hard":{"requests.storage":"3Gi"}}}')


def check_volumes_left(user):
    volumes = read_bound_pv_names(user.cluster)
    kubectl("delete", "namespace", user.cluster.namespace)
    user.paste(user.fail("volumes_left", "deploy"), "kubectl")
    user.succeed("deploy")
    assert read_bound_pv_names(user.cluster) == volumes


def test_domain_differs_hint_offers_a_command_with_the_actual_cluster_domain(new_user):
    advice = new_user.fail("domain_differs", "deploy", "--check", pc_cluster_domain="corp.internal")
    new_user.paste(advice, "pc_cluster_domain=cluster.local")


def test_class_missing_hint_offers_a_command_with_an_existing_storage_class(user, new_user):
    """The other user's deployment has created the StorageClass ssd."""
    missing = {"pc_storage_class": "gp3", "pc_storage_class_managed": False}
    advice = new_user.fail("class_missing", "deploy", "--check", **missing)
    assert user.cluster.get("pvc")["items"][0]["spec"]["storageClassName"] in advice.hint
    new_user.paste(advice, "pc_storage_class=")


def test_node_too_small_hint_names_pc_resources_and_a_lower_cpu_request_passes(new_user):
    resources = {"requests": {"cpu": "500", "memory": "32Mi"}, "limits": {"cpu": "500", "memory": "256Mi"}}
    advice = new_user.fail("node_too_small", "deploy", "--check", pc_resources=resources)
    assert "pc_resources" in advice.hint and "500" in advice.message
    resources["requests"]["cpu"] = "50m"
    new_user.succeed("deploy", "--check", pc_resources=resources)


def test_pod_image_failure_of_a_first_deploy_names_the_image_and_a_corrected_run_succeeds(new_user):
    mistyped = IMAGE.replace("0.4.0", "0.4.10")
    advice = new_user.fail("pod_image", "deploy", pc_image=mistyped)
    assert mistyped in advice.message and "image" in advice.hint
    new_user.succeed("deploy")
    new_user.assert_no_problem()
