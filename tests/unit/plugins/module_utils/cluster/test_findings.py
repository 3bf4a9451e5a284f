# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Health findings outside raft: each fact has its reason code, and an unknown fact is never healthy."""

from __future__ import annotations

import dataclasses
import typing as t
from collections.abc import Callable

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health import evaluation
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health.raft import (
    HealthLimits,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import (
    DisruptionBudget,
    Event,
    Node,
    Observation,
    Reason,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import (
    PROFILE_ANNOTATION,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.metrics import ProbeResult
from hypothesis import given
from hypothesis import strategies as st

from tests.support.messages import mentions

from .test_evaluation import (
    FAULTS,
    LIMITS,
    PORT_CLOSED,
    build_three_members,
    build_volume_usage,
    get_reason_codes,
)

Change = Callable[[Observation], Observation]
CONNECTION_REFUSED = ProbeResult(False, "port_closed", "connection refused")


def with_observation(**fields: t.Any) -> Change:
    """Return a change that replaces fields of the observation."""
    return lambda state: dataclasses.replace(state, **fields)


def with_member(**fields: t.Any) -> Change:
    """Return a change that replaces fields of member 2. The ordinals in these tests start at 1."""
    return lambda state: dataclasses.replace(
        state, members=tuple(dataclasses.replace(m, **fields) if m.ordinal == 2 else m for m in state.members)
    )


def _with_member_part(part: str, fields: dict[str, t.Any]) -> Change:
    def change(state: Observation) -> Observation:
        current = getattr(state.members[1], part) if state.members else None
        return (
            state if current is None else with_member(**{part: dataclasses.replace(current, **fields)})(state)
        )

    return change


def with_pod(**fields: t.Any) -> Change:
    """Return a change that replaces fields of the pod of member 2."""
    return _with_member_part("pod", fields)


def with_pvc(**fields: t.Any) -> Change:
    """Return a change that replaces fields of the PVC of member 2."""
    return _with_member_part("pvc", fields)


def with_raft_status(**fields: t.Any) -> Change:
    """Return a change that replaces fields of the raft status of member 2."""

    def change(state: Observation) -> Observation:
        raft = state.members[1].raft if state.members else None
        return (
            state
            if raft is None
            else with_member(raft={"g": dataclasses.replace(raft["g"], **fields)})(state)
        )

    return change


def with_statefulset(**fields: t.Any) -> Change:
    """Return a change that replaces fields of the StatefulSet."""
    return lambda state: dataclasses.replace(
        state, sts=state.sts and dataclasses.replace(state.sts, **fields)
    )


def combine(*changes: Change) -> Change:
    """Return a change that applies all the changes in order."""

    def change(state: Observation) -> Observation:
        for step in changes:
            state = step(state)
        return state

    return change


def add_partial_service(state: Observation, selects_second: bool) -> Observation:
    """Add a Service that routes to the other members, and optionally lists member 2 as not ready."""
    second, others = frozenset[str](), frozenset[str]()
    for m in state.members:
        if m.pod and m.ordinal == 2:
            second = frozenset({m.pod.uid})
        elif m.pod:
            others |= {m.pod.uid}
    unready = {"lb": second} if selects_second else {}
    return dataclasses.replace(
        state, ready_endpoints={**(state.ready_endpoints or {}), "lb": others}, unready_endpoints=unready
    )


def test_service_that_selects_only_some_members_does_not_fail_health() -> None:
    assert evaluation.evaluate_health(add_partial_service(build_three_members(), False), LIMITS).healthy


def with_only_service(name: str) -> Change:
    """Return a change after which only the named Service routes to the members."""
    return lambda state: dataclasses.replace(
        state, ready_endpoints={name: frozenset().union(*(state.ready_endpoints or {}).values())}
    )


def add_foreign_endpoint(state: Observation) -> Observation:
    """Add another StatefulSet's pod, which has the members' labels, to the client Service."""
    endpoints = frozenset({"copy"}).union(*(state.ready_endpoints or {}).values())
    return dataclasses.replace(state, ready_endpoints={**(state.ready_endpoints or {}), "pc": endpoints})


def with_misrouted_service(service: str) -> Change:
    """Return a change after which the named Service selects another pod instead of the members."""

    def change(state: Observation) -> Observation:
        members = frozenset[str]().union(*(state.ready_endpoints or {}).values())
        return dataclasses.replace(
            state, ready_endpoints={"pc": members, "hl": members, service: frozenset({"web"})}
        )

    return change


MANAGED_ANNOTATIONS = {PROFILE_ANNOTATION: "contract"}
WITH_DNS_ADDRESS = with_raft_status(nodes={2: "pc-2.hl.n.svc.cluster.local:1228"})
FORBIDDEN_ERRORS = (Reason("forbidden", "could not get Node"),)
UNHEALTHY_CASES: list[tuple[str, Change, set[str]]] = [
    ("scaled to zero", with_observation(members=()), {"no_members"}),
    (
        "the headless Service is missing",
        with_statefulset(service_name="pc-headless", annotations=MANAGED_ANNOTATIONS),
        {"service_missing"},
    ),
    (
        "raft uses DNS names of a missing Service",
        combine(with_statefulset(service_name="hl"), WITH_DNS_ADDRESS),
        {"service_missing"},
    ),
    (
        "clients have no service",
        combine(with_statefulset(annotations=MANAGED_ANNOTATIONS), with_only_service("web")),
        {"service_missing"},
    ),
    ("the client Service selects other pods", with_misrouted_service("pc"), {"not_in_service"}),
    (
        "the headless Service selects other pods",
        combine(
            with_statefulset(service_name="hl", annotations=MANAGED_ANNOTATIONS), with_misrouted_service("hl")
        ),
        {"not_in_service"},
    ),
    ("a pod outside the StatefulSet's ordinals", with_observation(foreign_pods=("pc-7",)), {"foreign_pod"}),
    (
        "another pod on a member's volume",
        with_observation(foreign_pvc_writers=(("copy", 2),)),
        {"claim_shared"},
    ),
    ("a permission is missing", with_observation(read_errors=FORBIDDEN_ERRORS), {"forbidden"}),
    ("services unknown without a reason", with_observation(ready_endpoints=None), {"unknown_fact"}),
    ("PDBs unknown without a reason", with_observation(pdbs=None), {"unknown_fact"}),
    ("nodes unknown without a reason", with_observation(nodes={}), {"unknown_fact"}),
    ("nodes unknown for a reason", with_observation(nodes={}, read_errors=FORBIDDEN_ERRORS), {"forbidden"}),
    ("node not Ready", with_observation(nodes={"node": Node("node", False)}), {"node_not_ready"}),
    (
        "node's disk fills",
        with_observation(nodes={"node": Node("node", True, ("DiskPressure",))}),
        {"node_pressure"},
    ),
    ("no pod", with_member(pod=None), {"pod_missing"}),
    ("pod terminating", with_pod(terminating=True), {"pod_terminating"}),
    ("pod not Ready", with_pod(ready=False), {"pod_not_ready"}),
    ("Ready, but no traffic", with_pod(uid="new"), {"not_in_service"}),
    ("no service at all", with_observation(ready_endpoints={}), {"not_in_service"}),
    (
        "not ready in a Service that selects it",
        lambda state: add_partial_service(state, True),
        {"not_in_service"},
    ),
    ("the StatefulSet is being deleted", with_statefulset(terminating=True), {"set_missing"}),
    ("no PVC", with_member(pvc=None), {"claim_missing"}),
    (
        "no volumeClaimTemplate",
        combine(with_statefulset(has_pvc_template=False), with_member(pvc=None)),
        {"no_claim_template"},
    ),
    (
        "PVCs unknown without a reason",
        combine(with_member(pvc=None), with_observation(pvcs_readable=False)),
        {"unknown_fact"},
    ),
    ("PVC pending", with_pvc(phase="Pending"), {"claim_pending"}),
    ("PVC resizing", with_pvc(resize_status="NodeResizePending"), {"claim_resizing"}),
    ("PVC lost", with_pvc(phase="Lost"), {"claim_lost"}),
    ("PVC terminating", with_pvc(terminating=True), {"claim_terminating"}),
    (
        "PVC lost and terminating",
        with_pvc(phase="Lost", terminating=True),
        {"claim_lost", "claim_terminating"},
    ),
    ("space unknown", with_pvc(usage=None), {"free_space_unknown"}),
    ("few bytes", with_pvc(usage=build_volume_usage(free=50)), {"volume_full"}),
    ("few inodes", with_pvc(usage=build_volume_usage(inodes_free=50)), {"volume_full"}),
    ("readiness check fails", with_member(ready=ProbeResult(False, "storage_error", "x")), {"storage_error"}),
    (
        "liveness check fails",
        with_member(alive=ProbeResult(False, "process_unresponsive", "x")),
        {"process_unresponsive"},
    ),
    (
        "Ready, but the member was not queried",
        combine(with_member(raft=None), with_pod(container_running=False)),
        {"no_answer"},
    ),
    (
        "port closed for long",
        combine(
            with_member(raft=None, raft_error=CONNECTION_REFUSED),
            with_pod(started_at="1969-12-31T00:00:00Z", startup_grace_seconds=60),
        ),
        {"port_closed"},
    ),
    (
        "port closed while Ready",
        combine(
            with_member(raft=None, raft_error=CONNECTION_REFUSED),
            with_pod(started_at="1970-01-01T00:00:00Z", startup_grace_seconds=60),
        ),
        {"port_closed"},
    ),
    (
        "port not open yet",
        combine(
            with_member(raft=None, raft_error=CONNECTION_REFUSED),
            with_pod(started_at="1970-01-01T00:00:00Z", startup_grace_seconds=60, ready=False),
        ),
        {"starting", "pod_not_ready"},
    ),
    ("raft unread without a reason", with_member(raft=None), {"no_answer"}),
]


@pytest.mark.parametrize(
    "change, expected", [c[1:] for c in UNHEALTHY_CASES], ids=[c[0] for c in UNHEALTHY_CASES]
)
def test_each_kubernetes_or_probe_problem_fails_health_with_its_reason_code(
    change: Change, expected: set[str]
) -> None:
    health = evaluation.evaluate_health(change(build_three_members()), LIMITS)
    assert get_reason_codes(health) == expected and not health.healthy


WARNING_CASES: list[tuple[str, Change, str]] = [
    (
        "PVCs are deleted with the StatefulSet",
        with_statefulset(pvc_deletion_triggers=("deleted",)),
        "retention_delete",
    ),
    ("a mounted ConfigMap is missing", with_observation(missing_config_maps=("pc-config",)), "named_missing"),
    ("no PDB", with_observation(pdbs=()), "budget_missing"),
    (
        "a PDB that allows no disruption",
        with_observation(pdbs=(DisruptionBudget("pc", 0),)),
        "budget_exhausted",
    ),
    (
        "an operation blocks evictions with the PDB",
        with_observation(pdbs=(DisruptionBudget("pc", 0, True),)),
        "budget_closed",
    ),
    (
        "two PDBs",
        with_observation(pdbs=(DisruptionBudget("pc", 1), DisruptionBudget("all", 1))),
        "budget_exhausted",
    ),
    ("two revisions", with_pod(revision="next"), "revisions_differ"),
    ("a Service that also selects other pods", add_foreign_endpoint, "not_in_service"),
    ("a template that no pod runs yet", with_statefulset(update_revision="next"), "revisions_differ"),
    (
        "an image that was changed in the pod alone",
        combine(with_statefulset(update_revision="rev"), with_pod(image="img:2")),
        "revisions_differ",
    ),
    (
        "restarted just now",
        combine(
            with_pod(restart_count=1, started_at="1970-01-01T00:00:00Z"), with_observation(timestamp=30.0)
        ),
        "restarted",
    ),
]


@pytest.mark.parametrize("last_exit", ["exit code 137 (OOMKilled)", "exit code 1 (Error)"])
def test_container_restart_warning_advises_a_higher_memory_limit_only_after_an_oom_kill(
    last_exit: str,
) -> None:
    restart = with_pod(restart_count=1, started_at="1970-01-01T00:00:00Z", last_exit=last_exit)
    observation = combine(restart, with_observation(timestamp=30.0))(build_three_members())
    (warning,) = evaluation.evaluate_health(observation, LIMITS).concerns
    assert ("pc_resources" in warning.format_hint()) == ("OOMKilled" in last_exit)


def test_image_tag_resolved_to_a_digest_by_admission_causes_no_warning() -> None:
    change = combine(with_statefulset(update_revision="rev"), with_pod(image="img@sha256:0123456789abcdef"))
    assert evaluation.evaluate_health(change(build_three_members()), LIMITS).concerns == ()


@pytest.mark.parametrize("change, code", [c[1:] for c in WARNING_CASES], ids=[c[0] for c in WARNING_CASES])
def test_each_warning_has_its_reason_code_and_does_not_fail_health(change: Change, code: str) -> None:
    health = evaluation.evaluate_health(change(build_three_members()), LIMITS)
    assert [w.code for w in health.concerns] == [code] and health.healthy


def test_missing_headless_service_is_healthy_if_raft_uses_ip_addresses() -> None:
    """A hand-written StatefulSet may name a Service that never existed."""
    by_address = with_raft_status(nodes={2: "10.0.0.2:1228"})
    for change in (by_address, combine(with_misrouted_service("hl"), by_address)):
        assert evaluation.evaluate_health(
            combine(with_statefulset(service_name="hl"), change)(build_three_members()), LIMITS
        ).healthy


@pytest.mark.parametrize(
    "involved_object, reason, timestamp, is_reported",
    [
        ("Pod/pc-2", "FailedMount", "2026-01-01T00:00:09Z", True),
        ("Pod/pc-1", "FailedMount", "2026-01-01T00:00:09Z", False),
        ("Pod/pc-2", "Unhealthy", "2026-01-01T00:00:09Z", False),
        ("Pod/pc-2", "FailedMount", "2025-12-31T23:59:59Z", False),  # an event of the previous pod
    ],
)
def test_only_a_failed_mount_event_of_the_current_pod_is_quoted_in_the_reason(
    involved_object: str, reason: str, timestamp: str, is_reported: bool
) -> None:
    event = Event(involved_object, reason, 'configmap "pc-config" not found', 1, timestamp)
    waiting_pod = with_pod(
        ready=False, container_running=False, message="ContainerCreating", created_at="2026-01-01T00:00:00Z"
    )
    health = evaluation.evaluate_health(
        combine(waiting_pod, with_observation(events=(event,)))(build_three_members()), LIMITS
    )
    assert any('"pc-config" not found' in r.message for r in health.reasons) is is_reported


@pytest.mark.parametrize(
    "message, timestamp, is_stuck",
    [
        ("rpc error: code = Internal desc = UnauthorizedOperation", "2026-01-01T00:00:09Z", True),
        (
            "rpc error: code = DeadlineExceeded desc = context deadline exceeded",
            "2026-01-01T00:00:09Z",
            False,
        ),
        ("rpc error: code = Internal desc = of a claim before", "2025-12-31T23:59:59Z", False),
        ("", "", False),
    ],
)
def test_provisioning_failure_is_reported_as_the_pvcs_problem_instead_of_the_pending_pods(
    message: str, timestamp: str, is_stuck: bool
) -> None:
    event = Event("PersistentVolumeClaim/data-pc-2", "ProvisioningFailed", message, 1, timestamp)
    pending_pvc = combine(
        with_pod(
            ready=False,
            container_running=False,
            problem_code="pod_unschedulable",
            created_at="2026-01-01T00:00:00Z",
        ),
        with_pvc(phase="Pending", volume=""),
        with_observation(events=(event,) if message else ()),
    )
    health = evaluation.evaluate_health(pending_pvc(build_three_members()), LIMITS)
    assert (evaluation.find_persistent_problem_code(health) == "claim_pending") is is_stuck
    is_reported = bool(message) and any(
        message in r.message for r in health.reasons if r.code == "claim_pending"
    )
    assert is_reported is (timestamp > "2026")


def test_container_restart_long_ago_causes_no_warning() -> None:
    assert (
        evaluation.evaluate_health(
            combine(
                with_pod(restart_count=9, started_at="1970-01-01T00:00:00Z"),
                with_observation(timestamp=9000.0),
            )(build_three_members()),
            LIMITS,
        ).concerns
        == ()
    )


def test_unknown_free_space_fails_health_unless_min_free_percent_is_zero() -> None:
    unmeasured = with_pvc(usage=FORBIDDEN_ERRORS[0])(build_three_members())
    (reason,) = evaluation.evaluate_health(unmeasured, LIMITS).reasons
    assert reason.code == "free_space_unknown" and mentions(reason.message, "data-pc-2", "could not get Node")
    assert evaluation.evaluate_health(unmeasured, HealthLimits(min_free_percent=0)).healthy


UNHEALTHY_CHANGES = (
    [change for name, change, _codes in UNHEALTHY_CASES]
    + [with_raft_status(**fault) for fault in FAULTS]
    + [with_member(raft=None, raft_error=PORT_CLOSED)]
)


@given(st.lists(st.sampled_from(UNHEALTHY_CHANGES), min_size=1, max_size=6))
def test_unhealthy_cluster_stays_unhealthy_when_more_faults_are_added(changes: list[Change]) -> None:
    state = build_three_members()
    assert evaluation.evaluate_health(state, LIMITS).healthy
    safe_before = {1, 2, 3}
    for change in changes:
        state = change(state)
        health = evaluation.evaluate_health(state, LIMITS)
        assert not health.healthy
        safe_now = {r.ordinal for r in health.restart_safety if r.is_safe}
        assert safe_now - {2} <= safe_before, "a fault of member 2 never makes another member safe to restart"
        safe_before = safe_now


@pytest.mark.parametrize(
    "status, timestamp, code",
    [
        (404, "2026-01-01T00:00:09Z", "pod_config"),
        (503, "2026-01-01T00:00:09Z", ""),
        (404, "2025-12-31T23:59:59Z", ""),  # an event of the previous pod
    ],
)
def test_failed_readiness_probe_counts_as_a_persistent_problem_only_on_http_404_of_the_current_pod(
    status: int, timestamp: str, code: str
) -> None:
    message = f"Readiness probe failed: HTTP probe failed with statuscode: {status}"
    events = with_observation(events=(Event("Pod/pc-2", "Unhealthy", message, 1, timestamp),))
    unready = with_pod(ready=False, created_at="2026-01-01T00:00:00Z")
    health = evaluation.evaluate_health(combine(unready, events)(build_three_members()), LIMITS)
    assert evaluation.find_persistent_problem_code(health) == code
    assert "pod_not_ready" in {reason.code for reason in health.reasons}


NO_API_ANSWER = with_observation(read_errors=(Reason("unreachable", "Cannot get Node: Read timed out."),))


@pytest.mark.parametrize(
    "change, expected",
    [
        pytest.param(NO_API_ANSWER, True, id="the API server does not answer"),
        pytest.param(
            combine(NO_API_ANSWER, with_member(raft=None)),
            True,
            id="neither the API server nor a member answers",
        ),
        pytest.param(combine(NO_API_ANSWER, with_pod(ready=False)), False, id="a pod is not Ready"),
        pytest.param(combine(NO_API_ANSWER, with_member(pod=None)), False, id="a pod is missing"),
        pytest.param(with_member(raft=None), False, id="only a member does not answer"),
        pytest.param(with_observation(read_errors=FORBIDDEN_ERRORS), False, id="a permission is missing"),
    ],
)
def test_health_observation_is_inconclusive_only_if_an_api_request_got_no_answer_and_pods_are_ready(
    change: Change, expected: bool
) -> None:
    assert evaluation.is_inconclusive(change(build_three_members())) is expected
