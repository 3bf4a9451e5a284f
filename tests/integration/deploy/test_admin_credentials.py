# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""There is no default administrator password.

The credentials come from a Secret, change with it in a health-checked rolling update, and are never revealed.
"""

from __future__ import annotations

import base64
import json
import re
import secrets
import typing as t
from collections.abc import Callable, Mapping

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.rbac.model import Permission

from tests.integration.support.access.operator_account import Operator
from tests.integration.support.cluster import NAME, Cluster, Object, PlaybookResult, kubectl
from tests.integration.support.members.login import ADMIN_SECRET, apply_secret, can_log_in, read_secret
from tests.integration.support.playbooks.backup_runs import create_backup
from tests.integration.support.playbooks.restore_runs import destroy_members_and_data, run_restore

V0_4: Object = {"pc_profile": "v0_4", "pc_image": "ghcr.io/robustmq/robustmq:v0.4.11"}
SECRET_KEYS = ("password", "jwt_secret")
NON_SECRET_KINDS = "configmap,statefulset,pod,event,controllerrevision,lease,networkpolicy"


@pytest.fixture
def cluster(cluster: Cluster) -> Cluster:
    """Return a cluster of a profile whose server has an administrator account."""
    cluster.profile, cluster.ordinals = "v0_4", (1, 2, 3)
    return cluster


def list_secret_copies(cluster: Cluster) -> set[str]:
    return {
        n
        for s in cluster.get("secret")["items"]
        if re.fullmatch(rf"{ADMIN_SECRET}-[0-9a-f]{{10}}", n := s["metadata"]["name"])
    }


def deploy(cluster: Cluster, *flags: str, **variables: t.Any) -> PlaybookResult:
    run = cluster.play("deploy", *flags, **V0_4, **variables)
    assert run.exit_code == 0, run.output
    return run


def try_login_on_members(cluster: Cluster, user: str, password: str) -> list[bool]:
    return [
        can_log_in(cluster.get("pod", f"{NAME}-{o}")["status"]["podIP"], user, password)
        for o in cluster.ordinals
    ]


def assert_secrets_not_revealed(cluster: Cluster, values: Mapping[str, str], *outputs: str) -> None:
    """Assert that no secret is in the outputs, in a log, or in an object other than a Secret.

    Both the plain and the base64 form are checked.
    """
    objects = kubectl("get", NON_SECRET_KINDS, "-n", cluster.namespace, "-o", "yaml")
    logs = "".join(kubectl("logs", f"{NAME}-{o}", "-n", cluster.namespace) for o in cluster.ordinals)
    for key in SECRET_KEYS:
        for spelling in (values[key], base64.b64encode(values[key].encode()).decode()):
            for text in (objects, logs, *outputs):
                assert spelling not in text, key


def test_admin_credentials_are_random_rotate_by_rolling_update_and_are_never_printed(
    cluster: Cluster,
) -> None:
    plans = [deploy(cluster, "--check", "--diff") for _time in range(2)]
    # The StorageClass is shared, so a parallel test may create it between the two plans.
    actions = [
        [a for a in run.last_result("pc_apply")["actions"] if a["kind"] != "StorageClass"] for run in plans
    ]
    assert (
        actions[0] == actions[1]
        and {"action": "create", "kind": "Secret", "name": f"{ADMIN_SECRET}-<hash>"} in actions[0]
    )

    first = deploy(cluster, "--diff", "-vvv")
    before = read_secret(cluster)
    assert f"Secret {ADMIN_SECRET} in namespace {cluster.namespace}" in first.output
    assert try_login_on_members(cluster, "admin", "admin") == [False] * 3, (
        "the default of the server's configuration template"
    )
    assert try_login_on_members(cluster, before["username"], before["password"]) == [True] * 3
    assert_secrets_not_revealed(cluster, before, first.output, json.dumps(first.tasks))
    versions = cluster.read_resource_versions()
    assert deploy(cluster).changed == 0 and cluster.read_resource_versions() == versions

    after = {
        "username": 'op"s',
        "password": f"\"\\ #='{secrets.token_hex(8)}",
        "jwt_secret": secrets.token_hex(32),
    }
    apply_secret(cluster, **after)
    second = deploy(cluster, "--diff")
    assert second.last_result("pc_partition_step")["receipt"], "an ordinary rolling update"
    assert try_login_on_members(cluster, after["username"], after["password"]) == [True] * 3
    assert try_login_on_members(cluster, before["username"], before["password"]) == [False] * 3
    assert_secrets_not_revealed(cluster, after, second.output, json.dumps(second.tasks))
    assert len(list_secret_copies(cluster)) == 2, "each revision has its own copy of the credentials"

    # The first revision differs in the credentials alone, and then also in a setting.
    revision = cluster.play_successfully("rollback", "--check").last_result("pc_rollback")["revision"]
    for has_other_change in (False, True):
        if has_other_change:
            cluster.play_successfully("upgrade", pc_log_level="debug")
        rollback = cluster.play_successfully("rollback", pc_profile="v0_4", pc_revision=revision)
        assert bool(rollback.last_result("pc_rollback")["changes"]) == has_other_change
        assert "keep the current administrator credentials" in rollback.output
        assert try_login_on_members(cluster, after["username"], after["password"]) == [True] * 3
        assert try_login_on_members(cluster, before["username"], before["password"]) == [False] * 3
    assert cluster.play_successfully("rollback", pc_profile="v0_4").changed == 0


JWT = "f00d" * 4 + "0123456789abcdef"
UNUSABLE_SECRETS: list[tuple[str, dict[str, str] | None, str]] = [
    ("missing", None, "admin_secret_missing"),
    (
        "a trailing newline from echo",
        {"username": "ops", "password": "hidden one\n", "jwt_secret": JWT},
        "secret_line_end",
    ),
]


def test_deploy_rejects_an_unusable_admin_secret_or_a_password_in_the_configuration(cluster: Cluster) -> None:
    kubectl("create", "namespace", cluster.namespace)
    for name, secret_data, reason in UNUSABLE_SECRETS:
        kubectl("delete", "secret", "mine", "-n", cluster.namespace, "--ignore-not-found")
        if secret_data is not None:
            apply_secret(cluster, "mine", **secret_data)
        before = cluster.read_resource_versions()
        run = cluster.play("deploy", **V0_4, pc_admin_secret="mine")
        assert run.exit_code and run.failure()["reason"] == reason, (name, run.output)
        assert cluster.read_resource_versions() == before, name
        assert "hidden" not in run.output + json.dumps(run.failure()), name
    for variables in (
        {"pc_config": {"admin": {"password": "hidden one"}}},
        {"pc_env": {"ROBUST_MQ_SERVER_ADMIN_PASSWORD": "hidden one"}},
    ):
        run = cluster.play("deploy", **V0_4, **variables)
        assert (
            run.failure()["reason"] == "admin_secret_in_config" and cluster.read_resource_versions() == before
        ), run.output


def test_backup_drill_and_restore_start_the_server_with_admin_credentials(cluster: Cluster) -> None:
    deploy(cluster)
    before = read_secret(cluster)
    backup = create_backup(cluster, pc_profile="v0_4")
    assert backup["level"] == 2, "the server opened the copy"
    configmaps = kubectl("get", "configmap", "-n", cluster.namespace, "-o", "yaml")
    assert not any(
        before[key] in configmaps or base64.b64encode(before[key].encode()).decode() in configmaps
        for key in SECRET_KEYS
    )
    drill = cluster.play("drill", pc_profile="v0_4", pc_backup_id=backup["id"])
    assert drill.exit_code == 0, drill.output

    kubectl("delete", "secret", *list_secret_copies(cluster), "-n", cluster.namespace)
    destroy_members_and_data(cluster)
    restore = run_restore(cluster, backup["id"], pc_profile="v0_4")
    assert restore.exit_code == 0, restore.output
    assert try_login_on_members(cluster, before["username"], before["password"]) == [True] * 3, (
        "the credentials come from the existing Secret"
    )

    destroy_members_and_data(cluster)
    kubectl("delete", "secret", ADMIN_SECRET, *list_secret_copies(cluster), "-n", cluster.namespace)
    rejected_restore = run_restore(cluster, backup["id"], pc_profile="v0_4", pc_restore_again=True)
    assert rejected_restore.failure()["reason"] == "named_missing", rejected_restore.output

    kubectl("delete", "statefulset", NAME, "-n", cluster.namespace)
    fresh_restore = run_restore(cluster, backup["id"], pc_profile="v0_4", pc_restore_again=True)
    assert fresh_restore.exit_code == 0, fresh_restore.output
    after = read_secret(cluster)
    assert (
        after["password"] != before["password"]
        and try_login_on_members(cluster, after["username"], after["password"]) == [True] * 3
    )

    destroy = cluster.play("destroy", pc_confirm=NAME)
    assert destroy.exit_code == 0 and destroy.last_result("pc_destroy")["kept_secrets"] == [
        ADMIN_SECRET,
        f"{NAME}-mqtt",
    ], destroy.output
    assert not list_secret_copies(cluster) and read_secret(cluster) == after


SCRAPER = {"podSelector": {"matchLabels": {"app": "scraper"}}}
HTTP_CLIENTS: Object = {"pc_http_clients": [SCRAPER]}


@pytest.mark.long
def test_the_documented_roles_are_enough_to_deploy_rotate_credentials_and_destroy(
    cluster: Cluster, operator: Callable[..., Operator]
) -> None:
    cluster.env["K8S_AUTH_KUBECONFIG"] = operator("operator").kubeconfig
    deploy(cluster, **HTTP_CLIENTS)
    assert deploy(cluster, **HTTP_CLIENTS).changed == 0
    check_http_clients_reach_only_the_http_port(cluster)
    check_unused_secret_copy_is_deleted(cluster)
    check_missing_secret_copy_is_reported_and_recreated(cluster)
    destroy = cluster.play("destroy", pc_confirm=NAME)
    assert destroy.exit_code == 0 and not list_secret_copies(cluster), destroy.output


def check_http_clients_reach_only_the_http_port(cluster: Cluster) -> None:
    rules = {r["ports"][0]["port"]: r["from"] for r in cluster.get("networkpolicy", NAME)["spec"]["ingress"]}
    assert SCRAPER in rules[58080] and SCRAPER not in rules[1228]
    local_peers = [f for f in rules[58080] if "podSelector" in f and "namespaceSelector" not in f]
    assert local_peers == [SCRAPER], "neither peers nor clients"


def check_unused_secret_copy_is_deleted(cluster: Cluster) -> None:
    (old,) = list_secret_copies(cluster)
    kubectl(
        "patch", "statefulset", NAME, "-n", cluster.namespace, "-p", '{"spec":{"revisionHistoryLimit":0}}'
    )
    apply_secret(cluster, username="ops", password="another one", jwt_secret=secrets.token_hex(32))
    deploy(cluster, **HTTP_CLIENTS)
    run = deploy(cluster, **HTTP_CLIENTS)
    (new,) = list_secret_copies(cluster)
    assert new != old
    assert deploy(cluster, **HTTP_CLIENTS).changed == 0, run.output


def check_missing_secret_copy_is_reported_and_recreated(cluster: Cluster) -> None:
    (name,) = list_secret_copies(cluster)
    kubectl("delete", "secret", name, "-n", cluster.namespace)
    unrestricted = Cluster(cluster.namespace)
    failure = unrestricted.play("upgrade", pc_profile="v0_4", pc_env={"A": "b"}).failure()
    assert failure["reason"] == "named_missing" and name in failure["msg"]
    deploy(cluster, **HTTP_CLIENTS)
    assert list_secret_copies(cluster) == {name}, "the copy is recreated with the same name"


def test_deploy_without_permission_to_read_secrets_reports_forbidden_and_changes_nothing(
    cluster: Cluster, operator: Callable[..., Operator]
) -> None:
    cluster.env["K8S_AUTH_KUBECONFIG"] = operator("operator", without=Permission("get", "secrets")).kubeconfig
    before = cluster.read_resource_versions()
    failure = cluster.play("deploy", **V0_4).failure()
    assert (
        failure["reason"] == "forbidden"
        and "secrets" in failure["msg"]
        and cluster.read_resource_versions() == before
    )
