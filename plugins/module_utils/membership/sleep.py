# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster that hibernates, and wakes: what is refused, planned and done next. Pure.

Followers stop together, and all start together: two members that take writes would leave the third behind the
log. A set is shrunk from its highest ordinal, so for a moment its only ordinal is the leader's.
"""

from __future__ import annotations

import typing as t

from ..aliases import Object
from ..cluster import names, pvc_findings, views
from ..cluster.members import check_no_update_in_progress
from ..cluster.model import Reason
from ..operation import client_access, state_annotations, steps
from ..operation.model import Hold
from ..operation.state_annotations import HibernationRecord
from ..operation.steps import Action, Done, Patch, StepState
from .gather import list_groups_led_by


def read_hibernation_record(look: StepState) -> HibernationRecord | None:
    """What the members were when they stopped."""
    return state_annotations.read_record(
        HibernationRecord, look.sts.annotations, names.HIBERNATION_ANNOTATION
    )


def find_active_hibernation(look: StepState) -> HibernationRecord | None:
    """The same, unless somebody has started all of them since, and they serve."""
    note = read_hibernation_record(look)
    return None if note and look.sts.replicas == len(note.volumes) and look.health.healthy else note


def build_ordinal_range_spec(first: int, replicas: int) -> Object:
    """The fields by which a set has these ordinals."""
    return {"replicas": replicas, "ordinals": {"start": first} if first else None}


def _get_remaining_pods(look: StepState, note: HibernationRecord) -> dict[int, Object]:
    return {ordinal: pod for ordinal in note.ordinals if (pod := look.find_pod(ordinal))}


def _choose_last_ordinal_to_stop(look: StepState) -> int:
    return max(look.observation.members, key=lambda m: len(list_groups_led_by(look, m))).ordinal


def check_hibernate_preconditions(look: StepState) -> t.Iterator[Reason]:
    """Why it does not stop: only what is whole can be proven when it wakes."""
    yield from pvc_findings.check_retention_policy(
        when for when in look.sts.pvc_deletion_triggers if when == "scaled in"
    )
    if find_active_hibernation(look) is None:
        yield from steps.list_health_problems(look)
        yield from (Reason(each.reason, str(each)) for each in check_no_update_in_progress(look.observation))


def build_hibernate_plan(look: StepState) -> list[str]:
    """Who stops when."""
    note = find_active_hibernation(look)
    if note and not look.sts.replicas and not _get_remaining_pods(look, note):
        return []
    last = look.get_pod_name(note.leader if note else _choose_last_ordinal_to_stop(look))
    return [f"{look.sts.name} stops, and serves nobody until it wakes", f"the followers first, then {last}"]


def decide_hibernate(look: StepState) -> Action:
    """The next action."""
    sts, note = look.sts, find_active_hibernation(look)
    if note is None and (shut := steps.check_health_gate(look)):
        return shut
    if against := tuple(check_hibernate_preconditions(look)):
        return Hold(against)

    if note is None or sts.replicas > 1:
        note = note or _build_hibernation_record(look)
        alone = build_ordinal_range_spec(note.leader, min(1, sts.replicas - 1))
        line = "each member's term and index are noted; the followers stop"
        return steps.build_statefulset_patch(
            look, line, {names.HIBERNATION_ANNOTATION: state_annotations.serialize_record(note)}, **alone
        )
    if not sts.generation_observed:
        return steps.wait_or_stop(look, Reason("set_not_observed", "the controller is yet to let them go"))

    stopping = [
        pod for o, pod in _get_remaining_pods(look, note).items() if o != note.leader or not sts.replicas
    ]
    if stopping:
        pod = min(stopping, key=names.is_pvc_terminating)
        return t.cast(Action, steps.plan_deletion(look, pod, f"{pod['metadata']['name']}  stops"))
    if sts.replicas:
        return steps.build_statefulset_patch(
            look, f"{look.get_pod_name(note.leader)}  stops", {}, **build_ordinal_range_spec(note.first, 0)
        )
    return Done(f"{sts.name} is asleep")


def _build_hibernation_record(look: StepState) -> HibernationRecord:
    said = [m.raft or {} for m in look.observation.members]
    return HibernationRecord(
        first=look.sts.first_ordinal,
        leader=_choose_last_ordinal_to_stop(look),
        template=look.sts.template_hash,
        volumes=[m.pvc.volume if m.pvc else "" for m in look.observation.members],
        terms=[{name: view.term or 0 for name, view in each.items()} for each in said],
        applied=[{name: view.applied or 0 for name, view in each.items()} for each in said],
    )


# Waking


def get_network_policy(look: StepState) -> Object | None:
    """The members' network policy."""
    return look.objects.get(("NetworkPolicy", look.sts.name))


def restore_client_access(look: StepState) -> Patch | None:
    """Let clients in again, where they are kept away."""
    live = get_network_policy(look)
    if live is None or not client_access.is_blocking_clients(live):
        return None
    return Patch("clients are let in", live, client_access.build_unblock_clients_patch(live, {}))


def check_wake_preconditions(look: StepState) -> t.Iterator[Reason]:
    """Why it is not the cluster that has stopped."""
    note = read_hibernation_record(look)
    if note is None:
        yield from steps.list_health_problems(look)
        return

    if note.template not in (
        look.sts.template_hash,
        views.hash_pod_template_legacy(look.statefulset["spec"]["template"]),
    ):
        text = "the pod template was changed while it slept, and all would start on that unproven; undo it"
        yield Reason("foreign_change", text)
    yield from (
        Reason("named_missing", f"ConfigMap {name} does not exist")
        for name in look.observation.missing_config_maps
    )

    for ordinal, volume in zip(note.ordinals, note.volumes, strict=True):
        claim = look.find_pvc(ordinal)
        bound = (
            claim and claim.get("status", {}).get("phase") == "Bound" and not names.is_pvc_terminating(claim)
        )
        if not (claim and bound and claim["spec"].get("volumeName") == volume):
            text = f"{look.sts.pvc_name(ordinal)} is not bound to {volume}, on which member {ordinal} stopped"
            yield Reason("volume_changed", text, ordinal)


def build_wake_plan(look: StepState) -> list[str]:
    """Who starts, and who is kept away meanwhile."""
    note = read_hibernation_record(look)
    if note is None:
        return []
    away = "clients are kept away until all are there and compared"
    if get_network_policy(look) is None:
        away = "there is no network policy: clients get in before all are proven"
    return [f"{look.sts.name} wakes: {len(note.volumes)} members start in their order", away]


def decide_wake(look: StepState, servers: t.Sequence[str]) -> Action:
    """The next action. :param servers: where the API server comes from."""
    sts, note = look.sts, read_hibernation_record(look)
    if note is None:
        return Done(f"{sts.name} is awake: {sts.replicas} members, each with all that it had")
    if against := tuple(check_wake_preconditions(look)):
        return Hold(against)

    if [m.ordinal for m in look.observation.members] != list(note.ordinals):
        live = get_network_policy(look)
        if live and not client_access.is_blocking_clients(live):
            return Patch(
                "clients are kept away", live, client_access.build_block_clients_patch(live, "wake", servers)
            )
        return steps.build_statefulset_patch(
            look, "the members start", {}, **build_ordinal_range_spec(note.first, len(note.volumes))
        )

    if first := steps.plan_next_pod_creation(look, note.ordinals) or steps.check_health_gate(look):
        return first
    if behind := list(_check_no_raft_entries_lost(look, note)):
        return steps.wait_or_stop(look, *behind)
    return restore_client_access(look) or steps.build_statefulset_patch(
        look, "it is noted as awake", {names.HIBERNATION_ANNOTATION: None}
    )


def _check_no_raft_entries_lost(look: StepState, note: HibernationRecord) -> t.Iterator[Reason]:
    """Members that agree may all have lost the same."""
    for m, terms, applied in zip(look.observation.members, note.terms, note.applied):
        for name, view in (m.raft or {}).items():
            term, index = terms.get(name, 0), applied.get(name, 0)
            if (view.term or 0) < term or (view.applied or 0) < index:
                now = f"member {m.ordinal} is at entry {view.applied} in term {view.term}"
                text = f"{name}: {now}, and stopped at {index} in term {term}"
                yield Reason("woke_behind", text, m.ordinal, name)
