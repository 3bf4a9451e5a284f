# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The monitoring playbook writes as the user that made the plan, and prints no token."""

from __future__ import annotations

import json
import pathlib
import typing as t
from collections.abc import Callable

import pytest
import yaml

from tests.integration.support.access.operator_account import Operator, write_kubeconfig
from tests.integration.support.cluster import NAME, Cluster, Object, PlaybookResult, kubectl
from tests.integration.support.eventually import wait_until

EMOJI_ANNOTATION = "on call \N{PAGER}"


def read_user(kubeconfig: str) -> Object:
    return dict(json.loads(pathlib.Path(kubeconfig).read_text())["users"][0]["user"])


@pytest.fixture
def account(cluster: Cluster, operator: Callable[..., Operator]) -> Operator:
    """Return an account with the documented Role. The playbook needs a StatefulSet, but no pods."""
    account = operator("operator")
    labels = {"app": "robustmq"}
    pod = {"containers": [{"name": NAME, "image": "robustmq/placement-center:0.3.0"}]}
    template = {"metadata": {"labels": labels}, "spec": pod}
    spec = {"replicas": 0, "serviceName": NAME, "selector": {"matchLabels": labels}, "template": template}
    statefulset = {"apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": {"name": NAME}, "spec": spec}
    kubectl("create", "-n", cluster.namespace, "-f", "-", text=json.dumps(statefulset))
    kubectl("create", "serviceaccount", "other", "-n", cluster.namespace)
    return account


def run_monitoring(account: Operator, folder: pathlib.Path, **variables: t.Any) -> PlaybookResult:
    run = account.cluster.play("monitoring", "-vvv", quick=False, pc_monitoring_dest=str(folder), **variables)
    assert read_user(account.kubeconfig)["token"][:40] not in run.output
    return run


@pytest.mark.parametrize(
    "case",
    [
        pytest.param("line break after the token", marks=pytest.mark.core),
        "carriage return after the variable",
        "variable and kubeconfig with tabs",
        "impersonation in UTF-16 with an empty last document",
    ],
)
def test_monitoring_playbook_authenticates_with_unusually_formatted_tokens_and_kubeconfigs(
    case: str, cluster: Cluster, account: Operator, tmp_path: pathlib.Path
) -> None:
    config = json.loads(pathlib.Path(account.kubeconfig).read_text())
    user, token = config["users"][0]["user"], read_user(account.kubeconfig)["token"]
    unprivileged_user = read_user(write_kubeconfig(cluster.namespace, "other", tmp_path))
    if case == "line break after the token":
        user["token"] += "\n"
    elif case == "carriage return after the variable":
        server = config["clusters"][0]["cluster"]["server"]
        cluster.env |= {
            "K8S_AUTH_HOST": server,
            "K8S_AUTH_API_KEY": f"{token}\r",
            "K8S_AUTH_VERIFY_SSL": "no",
        }
    elif "variable and kubeconfig" in case:
        user |= unprivileged_user
        cluster.env["K8S_AUTH_API_KEY"] = token
    elif "impersonation" in case:
        user |= {**unprivileged_user, "as": f"system:serviceaccount:{cluster.namespace}:operator"}
        create = ("create", "-n", cluster.namespace)
        kubectl(*create, "role", "as", "--verb=impersonate", "--resource=serviceaccounts")
        kubectl(*create, "rolebinding", "as", "--role=as", f"--serviceaccount={cluster.namespace}:other")
    text = json.dumps(config, indent="\t") if "tabs" in case else yaml.safe_dump(config)
    text += "---\n" if "empty last document" in case else ""
    (tmp_path / "config").write_text(text, encoding="utf-16" if "UTF-16" in case else "utf-8")
    cluster.env["K8S_AUTH_KUBECONFIG"] = str(tmp_path / "config")

    run = run_monitoring(account, tmp_path)
    assert run.exit_code == 0 and len(cluster.get("lease")["items"]) == 2, run.output
    run = run_monitoring(account, tmp_path, pc_monitoring=False)
    assert run.exit_code == 0 and not cluster.get("lease")["items"], run.output


def test_monitoring_playbook_sets_an_annotation_with_an_emoji_on_an_existing_object(
    cluster: Cluster, account: Operator, tmp_path: pathlib.Path
) -> None:
    assert cluster.run_module("pc_monitoring", dest=str(tmp_path))["to_apply"]
    assert not cluster.get("lease")["items"], "by default, the module only plans"
    assert run_monitoring(account, tmp_path).exit_code == 0
    kubectl("annotate", "lease", "--all", "-n", cluster.namespace, "note=from another field manager")
    run = run_monitoring(account, tmp_path, pc_annotations={"note": EMOJI_ANNOTATION})
    assert run.exit_code == 0, run.output
    assert cluster.get("lease", f"{NAME}-last-backup")["metadata"]["annotations"]["note"] == EMOJI_ANNOTATION


def test_monitoring_playbook_reports_invalid_object_if_a_quota_rejects_a_lease_after_the_dry_run(
    cluster: Cluster, account: Operator, tmp_path: pathlib.Path
) -> None:
    """The quota allows each of the two Leases in a dry run, but only one real Lease."""
    kubectl("create", "quota", "leases", "-n", cluster.namespace, "--hard=count/leases.coordination.k8s.io=1")
    wait_until(lambda: cluster.get("resourcequota", "leases")["status"].get("used"))
    failure = run_monitoring(account, tmp_path, pc_kubeconfig=account.kubeconfig).failure()
    assert (failure["reason"], failure["changed"]) == ("invalid_object", True)
    assert f"Lease {NAME}-last-drill" in failure["msg"]
