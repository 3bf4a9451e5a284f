# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Health findings outside raft: each fact has its reason code, and an unknown fact is never healthy."""

from __future__ import annotations

import dataclasses
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import (
    evaluation,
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
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.raft import HealthLimits
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.metrics import ProbeResult
from hypothesis import given
from hypothesis import strategies as st

from tests.messages import mentions

from .test_evaluation import FAULTS, LIMITS, SILENT, codes, three, usage

Change = t.Callable[[Observation], Observation]
REFUSED = ProbeResult(False, "port_closed", "connection refused")


def with_observation(**fields: t.Any) -> Change:
    """Replaces fields of the observation."""
    return lambda o: dataclasses.replace(o, **fields)


def with_member(**fields: t.Any) -> Change:
    """Replaces fields of member 2. The ordinals in these tests start at 1."""
    return lambda o: dataclasses.replace(
        o, members=tuple(dataclasses.replace(m, **fields) if m.ordinal == 2 else m for m in o.members)
    )


def _inner(part: str, fields: dict[str, t.Any]) -> Change:
    def change(o: Observation) -> Observation:
        found = getattr(o.members[1], part) if o.members else None
        return o if found is None else with_member(**{part: dataclasses.replace(found, **fields)})(o)

    return change


def with_pod(**fields: t.Any) -> Change:
    """Replaces fields of the pod of member 2."""
    return _inner("pod", fields)


def with_pvc(**fields: t.Any) -> Change:
    """Replaces fields of the PVC of member 2."""
    return _inner("pvc", fields)


def with_raft_status(**fields: t.Any) -> Change:
    """Replaces fields of the raft status of member 2."""

    def change(o: Observation) -> Observation:
        said = o.members[1].raft if o.members else None
        return o if said is None else with_member(raft={"g": dataclasses.replace(said["g"], **fields)})(o)

    return change


def with_statefulset(**fields: t.Any) -> Change:
    """Replaces fields of the set."""
    return lambda o: dataclasses.replace(o, sts=o.sts and dataclasses.replace(o.sts, **fields))


def combine(*changes: Change) -> Change:
    """All of them, one after the other."""

    def change(o: Observation) -> Observation:
        for one in changes:
            o = one(o)
        return o

    return change


def selected(o: Observation, also_the_second: bool) -> Observation:
    """With another service that serves the other members; does it select the second?"""
    second, others = frozenset[str](), frozenset[str]()
    for m in o.members:
        if m.pod and m.ordinal == 2:
            second = frozenset({m.pod.uid})
        elif m.pod:
            others |= {m.pod.uid}
    withheld = {"lb": second} if also_the_second else {}
    return dataclasses.replace(
        o, ready_endpoints={**(o.ready_endpoints or {}), "lb": others}, unready_endpoints=withheld
    )


def test_a_service_for_some_members_alone_speaks_against_no_other() -> None:
    assert evaluation.evaluate_health(selected(three(), False), LIMITS).healthy


def served_by(name: str) -> Change:
    """The members are served by another service alone."""
    return lambda o: dataclasses.replace(
        o, ready_endpoints={name: frozenset().union(*(o.ready_endpoints or {}).values())}
    )


def shared_service(o: Observation) -> Observation:
    """Another set has the members' labels."""
    everybody = frozenset({"copy"}).union(*(o.ready_endpoints or {}).values())
    return dataclasses.replace(o, ready_endpoints={**(o.ready_endpoints or {}), "pc": everybody})


def misled(service: str) -> Change:
    """One of the services selects others' pods, or none."""

    def change(o: Observation) -> Observation:
        members = frozenset[str]().union(*(o.ready_endpoints or {}).values())
        return dataclasses.replace(
            o, ready_endpoints={"pc": members, "hl": members, service: frozenset({"web"})}
        )

    return change


OURS = {PROFILE_ANNOTATION: "contract"}
NAMED = with_raft_status(nodes={2: "pc-2.hl.n.svc.cluster.local:1228"})
NOT_ALLOWED = (Reason("forbidden", "could not get Node"),)
UNHEALTHY: list[tuple[str, Change, set[str]]] = [
    ("scaled to zero", with_observation(members=()), {"no_members"}),
    (
        "members have no names",
        with_statefulset(service_name="pc-headless", annotations=OURS),
        {"service_missing"},
    ),
    ("raft knows members by them", combine(with_statefulset(service_name="hl"), NAMED), {"service_missing"}),
    (
        "clients have no service",
        combine(with_statefulset(annotations=OURS), served_by("web")),
        {"service_missing"},
    ),
    ("clients are led elsewhere", misled("pc"), {"not_in_service"}),
    (
        "names lead elsewhere",
        combine(with_statefulset(service_name="hl", annotations=OURS), misled("hl")),
        {"not_in_service"},
    ),
    ("a pod of the set beyond its ordinals", with_observation(foreign_pods=("pc-7",)), {"foreign_pod"}),
    (
        "another pod on a member's volume",
        with_observation(foreign_pvc_writers=(("copy", 2),)),
        {"claim_shared"},
    ),
    ("a right is missing", with_observation(read_errors=NOT_ALLOWED), {"forbidden"}),
    ("services unknown without a reason", with_observation(ready_endpoints=None), {"unknown_fact"}),
    ("budgets unknown without a reason", with_observation(pdbs=None), {"unknown_fact"}),
    ("nodes unknown without a reason", with_observation(nodes={}), {"unknown_fact"}),
    ("nodes unknown for a reason", with_observation(nodes={}, read_errors=NOT_ALLOWED), {"forbidden"}),
    ("node gone", with_observation(nodes={"node": Node("node", False)}), {"node_not_ready"}),
    (
        "node's disk fills",
        with_observation(nodes={"node": Node("node", True, ("DiskPressure",))}),
        {"node_pressure"},
    ),
    ("no pod", with_member(pod=None), {"pod_missing"}),
    ("pod goes", with_pod(terminating=True), {"pod_terminating"}),
    ("pod not Ready", with_pod(ready=False), {"pod_not_ready"}),
    ("Ready, but no traffic", with_pod(uid="new"), {"not_in_service"}),
    ("no service at all", with_observation(ready_endpoints={}), {"not_in_service"}),
    ("selected by a service that sends it nothing", lambda o: selected(o, True), {"not_in_service"}),
    ("the set is being deleted", with_statefulset(terminating=True), {"set_missing"}),
    ("no claim", with_member(pvc=None), {"claim_missing"}),
    (
        "no claim template",
        combine(with_statefulset(has_pvc_template=False), with_member(pvc=None)),
        {"no_claim_template"},
    ),
    (
        "claims unknown without a reason",
        combine(with_member(pvc=None), with_observation(pvcs_readable=False)),
        {"unknown_fact"},
    ),
    ("claim waits", with_pvc(phase="Pending"), {"claim_pending"}),
    ("claim grows", with_pvc(resize_status="NodeResizePending"), {"claim_resizing"}),
    ("claim lost", with_pvc(phase="Lost"), {"claim_lost"}),
    ("claim goes", with_pvc(terminating=True), {"claim_terminating"}),
    ("claim lost, and goes", with_pvc(phase="Lost", terminating=True), {"claim_lost", "claim_terminating"}),
    ("space unknown", with_pvc(usage=None), {"free_space_unknown"}),
    ("few bytes", with_pvc(usage=usage(free=50)), {"volume_full"}),
    ("few inodes", with_pvc(usage=usage(inodes_free=50)), {"volume_full"}),
    ("ready says no", with_member(ready=ProbeResult(False, "storage_error", "x")), {"storage_error"}),
    (
        "alive says no",
        with_member(alive=ProbeResult(False, "process_unresponsive", "x")),
        {"process_unresponsive"},
    ),
    (
        "Ready, and nobody was asked",
        combine(with_member(raft=None), with_pod(container_running=False)),
        {"no_answer"},
    ),
    (
        "port closed for long",
        combine(
            with_member(raft=None, raft_error=REFUSED),
            with_pod(started_at="1969-12-31T00:00:00Z", startup_grace_seconds=60),
        ),
        {"port_closed"},
    ),
    (
        "port closed while Ready",
        combine(
            with_member(raft=None, raft_error=REFUSED),
            with_pod(started_at="1970-01-01T00:00:00Z", startup_grace_seconds=60),
        ),
        {"port_closed"},
    ),
    (
        "port not open yet",
        combine(
            with_member(raft=None, raft_error=REFUSED),
            with_pod(started_at="1970-01-01T00:00:00Z", startup_grace_seconds=60, ready=False),
        ),
        {"starting", "pod_not_ready"},
    ),
    ("raft unread without a reason", with_member(raft=None), {"no_answer"}),
]


@pytest.mark.parametrize("change, wanted", [c[1:] for c in UNHEALTHY], ids=[c[0] for c in UNHEALTHY])
def test_each_fact_has_its_own_code(change: Change, wanted: set[str]) -> None:
    verdict = evaluation.evaluate_health(change(three()), LIMITS)
    assert codes(verdict) == wanted and not verdict.healthy


WARNED: list[tuple[str, Change, str]] = [
    ("claims go with the set", with_statefulset(pvc_deletion_triggers=("deleted",)), "retention_delete"),
    ("what members mount is gone", with_observation(missing_config_maps=("pc-config",)), "named_missing"),
    ("no budget", with_observation(pdbs=()), "budget_missing"),
    ("a budget that grants nothing", with_observation(pdbs=(DisruptionBudget("pc", 0),)), "budget_exhausted"),
    (
        "a budget that an operation has closed",
        with_observation(pdbs=(DisruptionBudget("pc", 0, True),)),
        "budget_closed",
    ),
    (
        "two budgets",
        with_observation(pdbs=(DisruptionBudget("pc", 1), DisruptionBudget("all", 1))),
        "budget_exhausted",
    ),
    ("two revisions", with_pod(revision="next"), "revisions_differ"),
    ("a service that leads to others too", shared_service, "not_in_service"),
    ("a template that nobody runs yet", with_statefulset(update_revision="next"), "revisions_differ"),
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
def test_only_a_restart_after_an_oom_kill_advises_a_higher_limit(last_exit: str) -> None:
    restart = with_pod(restart_count=1, started_at="1970-01-01T00:00:00Z", last_exit=last_exit)
    observation = combine(restart, with_observation(timestamp=30.0))(three())
    (warning,) = evaluation.evaluate_health(observation, LIMITS).concerns
    assert ("pc_resources" in warning.format_hint()) == ("OOMKilled" in last_exit)


def test_a_tag_that_an_admission_resolves_is_no_other_image() -> None:
    change = combine(with_statefulset(update_revision="rev"), with_pod(image="img@sha256:0123456789abcdef"))
    assert evaluation.evaluate_health(change(three()), LIMITS).concerns == ()


@pytest.mark.parametrize("change, code", [c[1:] for c in WARNED], ids=[c[0] for c in WARNED])
def test_a_concern_does_not_speak_against_health(change: Change, code: str) -> None:
    verdict = evaluation.evaluate_health(change(three()), LIMITS)
    assert [w.code for w in verdict.concerns] == [code] and verdict.healthy


def test_a_service_that_nobody_needs_is_not_missed() -> None:
    """A set that somebody has made by hand may name one that never was."""
    by_address = with_raft_status(nodes={2: "10.0.0.2:1228"})
    for change in (by_address, combine(misled("hl"), by_address)):
        assert evaluation.evaluate_health(
            combine(with_statefulset(service_name="hl"), change)(three()), LIMITS
        ).healthy


@pytest.mark.parametrize(
    "about, reason, at, told",
    [
        ("Pod/pc-2", "FailedMount", "2026-01-01T00:00:09Z", True),
        ("Pod/pc-1", "FailedMount", "2026-01-01T00:00:09Z", False),
        ("Pod/pc-2", "Unhealthy", "2026-01-01T00:00:09Z", False),
        ("Pod/pc-2", "FailedMount", "2025-12-31T23:59:59Z", False),  # of the pod before
    ],
)
def test_what_keeps_a_pod_from_its_volumes_is_told(about: str, reason: str, at: str, told: bool) -> None:
    event = Event(about, reason, 'configmap "pc-config" not found', 1, at)
    waits = with_pod(
        ready=False, container_running=False, message="ContainerCreating", created_at="2026-01-01T00:00:00Z"
    )
    verdict = evaluation.evaluate_health(combine(waits, with_observation(events=(event,)))(three()), LIMITS)
    assert any('"pc-config" not found' in r.message for r in verdict.reasons) is told


@pytest.mark.parametrize(
    "said, at, stuck",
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
def test_a_volume_that_cannot_be_made_is_told_before_the_pod_that_waits_for_it(
    said: str, at: str, stuck: bool
) -> None:
    event = Event("PersistentVolumeClaim/data-pc-2", "ProvisioningFailed", said, 1, at)
    waits = combine(
        with_pod(
            ready=False,
            container_running=False,
            problem_code="pod_unschedulable",
            created_at="2026-01-01T00:00:00Z",
        ),
        with_pvc(phase="Pending", volume=""),
        with_observation(events=(event,) if said else ()),
    )
    verdict = evaluation.evaluate_health(waits(three()), LIMITS)
    assert (evaluation.find_persistent_problem_code(verdict) == "claim_pending") is stuck
    told = bool(said) and any(said in r.message for r in verdict.reasons if r.code == "claim_pending")
    assert told is (at > "2026")


def test_a_restart_long_ago_is_no_news() -> None:
    assert (
        evaluation.evaluate_health(
            combine(
                with_pod(restart_count=9, started_at="1970-01-01T00:00:00Z"),
                with_observation(timestamp=9000.0),
            )(three()),
            LIMITS,
        ).concerns
        == ()
    )


def test_the_gate_on_free_space_can_be_switched_off_in_so_many_words() -> None:
    blind = with_pvc(usage=NOT_ALLOWED[0])(three())
    (reason,) = evaluation.evaluate_health(blind, LIMITS).reasons
    assert reason.code == "free_space_unknown" and mentions(reason.message, "data-pc-2", "could not get Node")
    assert evaluation.evaluate_health(blind, HealthLimits(min_free_percent=0)).healthy


WORSE = (
    [change for name, change, codes in UNHEALTHY]
    + [with_raft_status(**fault) for fault in FAULTS]
    + [with_member(raft=None, raft_error=SILENT)]
)


@given(st.lists(st.sampled_from(WORSE), min_size=1, max_size=6))
def test_whatever_is_added_or_forgotten_unhealthy_stays_unhealthy(changes: list[Change]) -> None:
    o = three()
    assert evaluation.evaluate_health(o, LIMITS).healthy
    free = {1, 2, 3}
    for change in changes:
        o = change(o)
        verdict = evaluation.evaluate_health(o, LIMITS)
        assert not verdict.healthy
        now = {r.ordinal for r in verdict.restart_safety if r.is_safe}
        assert now - {2} <= free, "what ails the second member never frees another for a restart"
        free = now


@pytest.mark.parametrize(
    "status, at, code",
    [
        (404, "2026-01-01T00:00:09Z", "pod_config"),
        (503, "2026-01-01T00:00:09Z", ""),
        (404, "2025-12-31T23:59:59Z", ""),  # of the pod before
    ],
)
def test_a_wait_ends_early_only_for_an_unknown_readiness_path(status: int, at: str, code: str) -> None:
    message = f"Readiness probe failed: HTTP probe failed with statuscode: {status}"
    events = with_observation(events=(Event("Pod/pc-2", "Unhealthy", message, 1, at),))
    unready = with_pod(ready=False, created_at="2026-01-01T00:00:00Z")
    health = evaluation.evaluate_health(combine(unready, events)(three()), LIMITS)
    assert evaluation.find_persistent_problem_code(health) == code
    assert "pod_not_ready" in {reason.code for reason in health.reasons}


NO_API_ANSWER = with_observation(read_errors=(Reason("unreachable", "Cannot get Node: Read timed out."),))


@pytest.mark.parametrize(
    "change, expected",
    [
        pytest.param(NO_API_ANSWER, True, id="the API server is silent"),
        pytest.param(combine(NO_API_ANSWER, with_member(raft=None)), True, id="so is a member behind it"),
        pytest.param(combine(NO_API_ANSWER, with_pod(ready=False)), False, id="a pod is not Ready"),
        pytest.param(combine(NO_API_ANSWER, with_member(pod=None)), False, id="a pod is missing"),
        pytest.param(with_member(raft=None), False, id="only a member is silent"),
        pytest.param(with_observation(read_errors=NOT_ALLOWED), False, id="a permission is missing"),
    ],
)
def test_an_observation_is_inconclusive_only_if_the_api_server_was_silent_and_all_pods_are_ready(
    change: Change, expected: bool
) -> None:
    assert evaluation.is_inconclusive(change(three())) is expected
