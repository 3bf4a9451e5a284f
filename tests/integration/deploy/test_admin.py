# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Nobody is administrator by default: the login comes from a Secret, changes with it behind the gates, and is
nowhere to be read.
"""

from __future__ import annotations

import base64
import json
import re
import secrets
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.permissions import Permission

from tests.integration.support.access.operator_account import Operator
from tests.integration.support.cluster import NAME, Cluster, Object, PlaybookResult, kubectl
from tests.integration.support.members.login import ADMIN_SECRET, apply_secret, can_log_in, read_secret
from tests.integration.support.playbooks.backup_runs import create_backup
from tests.integration.support.playbooks.restore_runs import destroy_members_and_data, run_restore

V0_4: Object = {"pc_profile": "v0_4", "pc_image": "ghcr.io/robustmq/robustmq:v0.4.11"}
HIDDEN = ("password", "jwt_secret")
SEEN = "configmap,statefulset,pod,event,controllerrevision,lease,networkpolicy"


@pytest.fixture
def cluster(cluster: Cluster) -> Cluster:
    """One whose server has an administrator."""
    cluster.profile, cluster.ordinals = "v0_4", (1, 2, 3)
    return cluster


def copies(cluster: Cluster) -> set[str]:
    return {
        n
        for s in cluster.get("secret")["items"]
        if re.fullmatch(rf"{ADMIN_SECRET}-[0-9a-f]{{10}}", n := s["metadata"]["name"])
    }


def deployed(cluster: Cluster, *flags: str, **variables: t.Any) -> PlaybookResult:
    run = cluster.play("deploy", *flags, **V0_4, **variables)
    assert run.exit_code == 0, run.output
    return run


def let_in(cluster: Cluster, user: str, password: str) -> list[bool]:
    return [
        can_log_in(cluster.get("pod", f"{NAME}-{o}")["status"]["podIP"], user, password)
        for o in cluster.ordinals
    ]


def told_nowhere(cluster: Cluster, values: t.Mapping[str, str], *screens: str) -> None:
    """Neither as it is nor as Kubernetes writes it: not on a screen, in an object that is no Secret, or in a
    log.
    """
    objects = kubectl("get", SEEN, "-n", cluster.namespace, "-o", "yaml")
    logs = "".join(kubectl("logs", f"{NAME}-{o}", "-n", cluster.namespace) for o in cluster.ordinals)
    for key in HIDDEN:
        for written in (values[key], base64.b64encode(values[key].encode()).decode()):
            for text in (objects, logs, *screens):
                assert written not in text, key


def test_the_login_is_random_changes_behind_the_gates_and_is_told_nowhere(cluster: Cluster) -> None:
    plans = [deployed(cluster, "--check", "--diff") for _time in range(2)]
    # The class is everybody's: a test beside this one may make it in between.
    told = [
        [a for a in run.last_result("pc_apply")["actions"] if a["kind"] != "StorageClass"] for run in plans
    ]
    assert (
        told[0] == told[1]
        and {"action": "create", "kind": "Secret", "name": f"{ADMIN_SECRET}-<hash>"} in told[0]
    )

    first = deployed(cluster, "--diff", "-vvv")
    before = read_secret(cluster)
    assert f"Secret {ADMIN_SECRET} in namespace {cluster.namespace}" in first.output
    assert let_in(cluster, "admin", "admin") == [False] * 3, "the template's own"
    assert let_in(cluster, before["username"], before["password"]) == [True] * 3
    told_nowhere(cluster, before, first.output, json.dumps(first.tasks))
    written = cluster.read_resource_versions()
    assert deployed(cluster).changed == 0 and cluster.read_resource_versions() == written

    after = {
        "username": 'op"s',
        "password": f"\"\\ #='{secrets.token_hex(8)}",
        "jwt_secret": secrets.token_hex(32),
    }
    apply_secret(cluster, **after)
    second = deployed(cluster, "--diff")
    assert second.last_result("pc_partition_step")["receipt"], "an update like another"
    assert let_in(cluster, after["username"], after["password"]) == [True] * 3
    assert let_in(cluster, before["username"], before["password"]) == [False] * 3
    told_nowhere(cluster, after, second.output, json.dumps(second.tasks))
    assert len(copies(cluster)) == 2, "a revision carries its login"

    back = cluster.play("rollback", pc_profile="v0_4")
    assert back.exit_code == 0, back.output
    assert let_in(cluster, before["username"], before["password"]) == [True] * 3


JWT = "f00d" * 4 + "0123456789abcdef"
BAD: list[tuple[str, dict[str, str] | None, str]] = [
    ("missing", None, "admin_secret_missing"),
    (
        "as echo leaves it",
        {"username": "ops", "password": "hidden one\n", "jwt_secret": JWT},
        "secret_line_end",
    ),
]


def test_a_secret_that_cannot_be_used_changes_nothing(cluster: Cluster) -> None:
    kubectl("create", "namespace", cluster.namespace)
    for name, texts, reason in BAD:
        kubectl("delete", "secret", "mine", "-n", cluster.namespace, "--ignore-not-found")
        if texts is not None:
            apply_secret(cluster, "mine", **texts)
        before = cluster.read_resource_versions()
        run = cluster.play("deploy", **V0_4, pc_admin_secret="mine")
        assert run.exit_code and run.failure()["reason"] == reason, (name, run.output)
        assert cluster.read_resource_versions() == before, name
        assert "hidden" not in run.output + json.dumps(run.failure()), name
    for given in (
        {"pc_config": {"admin": {"password": "hidden one"}}},
        {"pc_env": {"ROBUST_MQ_SERVER_ADMIN_PASSWORD": "hidden one"}},
    ):
        run = cluster.play("deploy", **V0_4, **given)
        assert (
            run.failure()["reason"] == "admin_secret_in_config" and cluster.read_resource_versions() == before
        ), run.output


def test_what_starts_the_server_elsewhere_has_a_login_too(cluster: Cluster) -> None:
    deployed(cluster)
    before = read_secret(cluster)
    found = create_backup(cluster, pc_profile="v0_4")
    assert found["level"] == 2, "the server opened the copy"
    configmaps = kubectl("get", "configmap", "-n", cluster.namespace, "-o", "yaml")
    assert not any(
        before[key] in configmaps or base64.b64encode(before[key].encode()).decode() in configmaps
        for key in HIDDEN
    )
    drilled = cluster.play("drill", pc_profile="v0_4", pc_backup_id=found["id"])
    assert drilled.exit_code == 0, drilled.output

    kubectl("delete", "secret", *copies(cluster), "-n", cluster.namespace)
    destroy_members_and_data(cluster)
    back = run_restore(cluster, found["id"], pc_profile="v0_4")
    assert back.exit_code == 0, back.output
    assert let_in(cluster, before["username"], before["password"]) == [True] * 3, (
        "of the Secret that was there"
    )

    destroy_members_and_data(cluster)
    kubectl("delete", "secret", ADMIN_SECRET, *copies(cluster), "-n", cluster.namespace)
    refused = run_restore(cluster, found["id"], pc_profile="v0_4", pc_restore_again=True)
    assert refused.failure()["reason"] == "named_missing", refused.output

    kubectl("delete", "statefulset", NAME, "-n", cluster.namespace)
    anew = run_restore(cluster, found["id"], pc_profile="v0_4", pc_restore_again=True)
    assert anew.exit_code == 0, anew.output
    after = read_secret(cluster)
    assert (
        after["password"] != before["password"]
        and let_in(cluster, after["username"], after["password"]) == [True] * 3
    )

    gone = cluster.play("destroy", pc_confirm=NAME)
    assert gone.exit_code == 0 and gone.last_result("pc_destroy")["kept_secrets"] == [
        ADMIN_SECRET,
        f"{NAME}-mqtt",
    ], gone.output
    assert not copies(cluster) and read_secret(cluster) == after


SCRAPER = {"podSelector": {"matchLabels": {"app": "scraper"}}}
HTTP_CLIENTS: Object = {"pc_http_clients": [SCRAPER]}


@pytest.mark.long
def test_the_documented_roles_are_enough_to_deploy_rotate_credentials_and_destroy(
    cluster: Cluster, operator: t.Callable[..., Operator]
) -> None:
    cluster.env["K8S_AUTH_KUBECONFIG"] = operator(
        "observe", "deploy", "administrator", "upgrade", "api-server"
    ).kubeconfig
    deployed(cluster, **HTTP_CLIENTS)
    assert deployed(cluster, **HTTP_CLIENTS).changed == 0
    check_http_clients_reach_only_the_http_port(cluster)
    check_unused_secret_copy_is_deleted(cluster)
    check_missing_secret_copy_is_reported_and_recreated(cluster)
    gone = cluster.play("destroy", pc_confirm=NAME)
    assert gone.exit_code == 0 and not copies(cluster), gone.output


def check_http_clients_reach_only_the_http_port(cluster: Cluster) -> None:
    rules = {r["ports"][0]["port"]: r["from"] for r in cluster.get("networkpolicy", NAME)["spec"]["ingress"]}
    assert SCRAPER in rules[58080] and SCRAPER not in rules[1228]
    here = [f for f in rules[58080] if "podSelector" in f and "namespaceSelector" not in f]
    assert here == [SCRAPER], "neither peers nor clients"


def check_unused_secret_copy_is_deleted(cluster: Cluster) -> None:
    (old,) = copies(cluster)
    kubectl(
        "patch", "statefulset", NAME, "-n", cluster.namespace, "-p", '{"spec":{"revisionHistoryLimit":0}}'
    )
    apply_secret(cluster, username="ops", password="another one", jwt_secret=secrets.token_hex(32))
    deployed(cluster, **HTTP_CLIENTS)
    run = deployed(cluster, **HTTP_CLIENTS)
    (new,) = copies(cluster)
    assert new != old
    assert deployed(cluster, **HTTP_CLIENTS).changed == 0, run.output


def check_missing_secret_copy_is_reported_and_recreated(cluster: Cluster) -> None:
    (name,) = copies(cluster)
    kubectl("delete", "secret", name, "-n", cluster.namespace)
    unrestricted = Cluster(cluster.namespace)
    failure = unrestricted.play("upgrade", pc_profile="v0_4", pc_env={"A": "b"}).failure()
    assert failure["reason"] == "named_missing" and name in failure["msg"]
    deployed(cluster, **HTTP_CLIENTS)
    assert copies(cluster) == {name}, "the copy is recreated with the same name"


def test_without_the_right_to_secrets_a_deployment_says_so_and_changes_nothing(
    cluster: Cluster, operator: t.Callable[..., Operator]
) -> None:
    cluster.env["K8S_AUTH_KUBECONFIG"] = operator(
        "observe", "deploy", "administrator", "api-server", without=Permission("get", "secrets")
    ).kubeconfig
    before = cluster.read_resource_versions()
    failure = cluster.play("deploy", **V0_4).failure()
    assert (
        failure["reason"] == "forbidden"
        and "secrets" in failure["msg"]
        and cluster.read_resource_versions() == before
    )
