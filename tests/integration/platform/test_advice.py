# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Advice that works: what a refusal tells to type is typed, and what was asked for is done."""

from __future__ import annotations

import json
import typing as t

import pytest

from tests.integration.support.cluster import NAME, Cluster, Object, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.playbooks.call_health import probe_health
from tests.integration.support.playbooks.hint_follower import follow_hint

IMAGE = "robustmq/placement-center:"


class Case(t.NamedTuple):
    """A state, what is refused in it, and why; the advice ends it."""

    make: t.Callable[[Cluster], object]
    reason: str
    playbook: str
    given: Object
    flags: tuple[str, ...] = ()


def nothing(_cluster: Cluster) -> None:
    """What was given is reason enough."""


def members_without_a_set(cluster: Cluster) -> None:
    kubectl("delete", "statefulset", NAME, "-n", cluster.namespace, "--cascade=orphan")
    wait_until(lambda: not cluster.get("statefulset")["items"])


def scaled_to_zero(cluster: Cluster) -> None:
    kubectl("scale", "statefulset", NAME, "-n", cluster.namespace, "--replicas=0")
    wait_until(lambda: not cluster.get("pods")["items"])


def destroyed(cluster: Cluster) -> None:
    assert cluster.play("destroy", pc_confirm=NAME).exit_code == 0


def asleep(cluster: Cluster) -> None:
    assert cluster.play("hibernate", pc_backup_first=False).exit_code == 0


def budget_of_another(cluster: Cluster) -> None:
    """A tool that keeps what it has once applied."""
    spec = {"maxUnavailable": 2, "selector": cluster.get("pdb", NAME)["spec"]["selector"]}
    found = {
        "apiVersion": "policy/v1",
        "kind": "PodDisruptionBudget",
        "metadata": {"name": NAME},
        "spec": spec,
    }
    words = ("apply", "--server-side", "--force-conflicts", "--field-manager=gitops", "-f", "-")
    kubectl(*words, "-n", cluster.namespace, text=json.dumps(found))


CHECK = ("--check",)
NEWER, OLDER = f"{IMAGE}0.4.0", f"{IMAGE}0.3.0"
# One after the other on the same cluster; the first makes it.
CASES = [
    Case(nothing, "domain_differs", "deploy", {"pc_image": NEWER, "pc_cluster_domain": "corp.internal"}),
    Case(nothing, "class_differs", "deploy", {"pc_storage_parameters": {"type": "gp2"}}, CHECK),
    Case(nothing, "downgrade", "upgrade", {"pc_image": OLDER}, CHECK),
    Case(nothing, "version_unknown", "upgrade", {"pc_image": f"{IMAGE}nightly"}, CHECK),
    Case(budget_of_another, "field_conflict", "deploy", {"pc_image": NEWER}),
    Case(members_without_a_set, "members_orphaned", "deploy", {}),
    Case(scaled_to_zero, "no_members", "status", {"pc_must_pass": True}),
    Case(scaled_to_zero, "template_changed", "deploy", {"pc_image": NEWER, "pc_env": {"A": "b"}}),
    Case(nothing, "replicas_changed", "deploy", {"pc_replicas": 5}, CHECK),
    Case(nothing, "replicas_too_few", "scale", {"pc_replicas": 1}),
    Case(asleep, "asleep", "deploy", {}),
    Case(destroyed, "image_unnamed", "deploy", {}),
]


@pytest.mark.long
def test_what_a_refusal_says_is_typed_and_ends_it(cluster: Cluster) -> None:
    for case in CASES:
        case.make(cluster)
        refused = cluster.play(case.playbook, *case.flags, **case.given).failure()
        assert refused["reason"] == case.reason, refused

        done = follow_hint(cluster, refused, case.playbook, *case.flags, **case.given)
        assert done.exit_code == 0, f"{case.reason}: {refused['hint']}\n{done.output}"
        if not case.flags:
            assert probe_health(cluster.namespace, wait_timeout=60, stable_seconds=1)["healthy"], case.reason


def test_a_slip_in_the_context_is_put_right_by_what_is_said(cluster: Cluster) -> None:
    context = kubectl("config", "current-context").strip()
    refused = cluster.play("status", pc_context=context[:-1]).failure()
    assert refused["reason"] == "unreachable", refused

    reached = follow_hint(cluster, refused, "status", pc_must_pass=True).failure()
    assert reached["reason"] == "set_missing", reached
