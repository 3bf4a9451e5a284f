# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""When members that do not answer indicate a blocking NetworkPolicy, and what is then reported."""

from __future__ import annotations

import dataclasses
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health import blocked_proxy
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health.blocked_proxy import (
    PolicyFacts,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import (
    Member,
    Node,
    Pod,
    Reason,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine import model
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.api_server_peers import (
    API_SERVERS_ANNOTATION,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.http import pod_routes
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.metrics import ProbeResult

NODES = {
    "server": Node("server", True, is_control_plane=True),
    "a": Node("a", True),
    "b": Node("b", True),
    "dead": Node("dead", False),
}
POLICY = {
    "metadata": {"name": "pc", "annotations": {API_SERVERS_ANNOTATION: "192.0.2.1/32"}},
    "spec": {"ingress": [{"from": [{"ipBlock": {"cidr": "192.0.2.1/32"}}]}]},
}
FACTS = PolicyFacts("pc", "team", (POLICY,), ("192.0.2.1/32",))
MOVED_API_SERVER_FACTS = FACTS._replace(endpoint_cidrs=("192.0.2.2/32",))


def build_member(ordinal: int, state: str, node: str) -> Member:
    pod = Pod(f"p{ordinal}", "uid", "Running", state != "unready", False, 0, "i", "r", node, "", True)
    pod = dataclasses.replace(pod, ready_since=0.0 if pod.ready else None)
    if state == "answers":
        return Member(
            ordinal, ordinal + 1, pod, None, ProbeResult(True), ProbeResult(True), {}, ProbeResult(None)
        )
    failure = ProbeResult(False, "port_closed" if state == "rejected" else "no_answer")
    return Member(ordinal, ordinal + 1, pod, None, failure, failure, None, failure)


@pytest.mark.parametrize(
    "layout, blocked",
    [
        ("silent@a silent@b silent@server", "p0 p1 p2"),
        ("rejected@a rejected@a rejected@b", "p0 p1 p2"),
        ("silent@a", "p0"),
        ("answers@server silent@a silent@b", "p1 p2"),
        ("answers@server silent@a", "p1"),
        ("answers@a silent@b silent@b", ""),
        ("answers@server silent@server silent@a", ""),
        ("answers@server answers@server silent@a", ""),
        ("unready@a unready@b unready@b", ""),
        ("silent@dead silent@dead silent@dead", ""),
        ("hung@a hung@b hung@b", ""),
    ],
)
def test_network_policy_is_suspected_only_if_all_ready_members_off_the_api_server_node_are_silent(
    layout: str, blocked: str
) -> None:
    entries = [entry.split("@") for entry in layout.split()]
    members = [build_member(ordinal, *entry) for ordinal, entry in enumerate(entries)]
    unverified = {f"p{ordinal}" for ordinal, entry in enumerate(entries) if entry[0] != "hung"}
    assert blocked_proxy.find_possibly_blocked_pods(members, NODES, unverified) == blocked.split()


def test_network_policy_is_suspected_if_one_ready_pod_keeps_rejecting_connections_and_others_answer() -> None:
    states = ("answers", "rejected", "rejected", "silent", "unready")
    members = [build_member(ordinal, state, "a") for ordinal, state in enumerate(states)]
    unreachable = {"p0", "p1", "p3", "p4"}
    assert blocked_proxy.find_rejecting_pods(members, unreachable, now=60.0) == ["p1"]
    assert not blocked_proxy.find_rejecting_pods(members, unreachable, now=1.0), (
        "the pod has just become Ready"
    )


@pytest.mark.parametrize(
    "facts, code, names",
    [
        (FACTS, "proxy_blocked", ["NetworkPolicy pc", "team", "192.0.2.1/32"]),
        (MOVED_API_SERVER_FACTS, "policy_stale", ["NetworkPolicy pc", "192.0.2.1/32", "192.0.2.2/32"]),
        (FACTS._replace(policies=None), "proxy_blocked", ["NetworkPolicy pc"]),
        (
            FACTS._replace(policies=({"metadata": {"name": "deny"}, "spec": {}},)),
            "proxy_blocked",
            ["NetworkPolicy deny"],
        ),
        (FACTS._replace(has_cilium=True), "proxy_blocked", ["policyCIDRMatchMode"]),
    ],
)
def test_blocked_proxy_finding_names_the_network_policy_and_the_pods(
    facts: PolicyFacts, code: str, names: list[str]
) -> None:
    problem = blocked_proxy.explain_silent_pods(["p0"], "no right", facts)
    for reason in (problem, blocked_proxy.warn_about_policy(["p0"], facts)):
        assert reason and reason.code == code and all(name in reason.message for name in ["p0", *names])
    assert problem and "no right" in problem.message


def test_no_network_policy_is_blamed_if_none_restricts_ingress_to_the_members() -> None:
    assert blocked_proxy.explain_silent_pods(["p0"], "no right", FACTS._replace(policies=())) is None
    egress_only: t.Any = {"spec": {"podSelector": {}, "policyTypes": ["Egress"]}}
    for_other_pods: t.Any = {
        "spec": {"podSelector": {"matchLabels": {"app": "web"}}, "policyTypes": ["Ingress"]}
    }
    assert not any(
        blocked_proxy.restricts_ingress(policy, {"app": "mq"}) for policy in (egress_only, for_other_pods)
    )


def test_outdated_api_server_addresses_in_the_network_policy_warn_even_if_no_pod_is_blocked() -> None:
    assert blocked_proxy.warn_about_policy([], FACTS) is None
    warning = blocked_proxy.warn_about_policy([], MOVED_API_SERVER_FACTS)
    assert warning and warning.code == "policy_stale"


def test_pod_that_answered_before_is_unreachable_only_after_a_lasting_failure() -> None:
    routes = pod_routes.PodRoutes()
    routes.record_answer(("team", "known"), 1228, needs_port_forward=False)
    for pod in ("known", "new"):
        routes.record_failure(("team", pod), 1228, "no right")
    assert list(routes.list_unreachable_pods("team")) == ["new"]
    routes.failing_since[("team", "known"), 1228] -= pod_routes.HICCUP_SECONDS
    routes.record_answer(("team", "known"), 1227, needs_port_forward=False)  # through an older connection
    assert list(routes.list_unreachable_pods("team", only_lasting=True)) == ["known"]
    assert list(routes.list_unreachable_pods("team")) == ["known", "new"]
    assert not routes.list_unreachable_pods("other")


@pytest.mark.parametrize(
    "code, action", [("proxy_blocked", model.Hold), ("policy_stale", model.Hold), ("no_answer", model.Wait)]
)
def test_operation_stops_before_its_step_timeout_when_a_network_policy_blocks_the_proxy(
    code: str, action: type
) -> None:
    reasons = (Reason(code, "text"),)
    assert model.decide_wait_or_timeout(model.StallTracker(stalled_seconds=5), 900, reasons) == model.Wait(
        reasons
    )
    assert model.decide_wait_or_timeout(model.StallTracker(stalled_seconds=20), 900, reasons) == action(
        reasons
    )
