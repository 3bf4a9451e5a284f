# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""One member kept from starting, so that its disk can be looked at. Pure.

One pod does both: it reads the member's claim, and the scheduler places the member nowhere while it is there.
"""

from __future__ import annotations

import typing as t

from ..aliases import Object
from ..cluster import content, members, names, views
from ..cluster.model import Member, Reason
from ..copies import jobs
from ..copies.isolation import build_helper_pod
from ..operation import pod_specs, state_annotations, steps
from ..operation.model import Hold
from ..operation.state_annotations import StoppedMemberRecord
from ..operation.steps import Action, Create, Done, StepState
from .gather import build_blocked_member_record, list_groups_led_by

# The first process of a container ends by no signal that it does not ask for.
IDLE_SCRIPT = "trap exit TERM; while :; do sleep 1; done"
ELECTION_WAIT_SECONDS = 80.0  # two of the longest: only a leader tells whether the log has passed a member by


def read_fence_record(look: StepState) -> StoppedMemberRecord | None:
    """Who is fenced."""
    return state_annotations.read_record(StoppedMemberRecord, look.sts.annotations, names.FENCED_ANNOTATION)


def _get_fence_pod(look: StepState) -> Object | None:
    return look.objects.get(("Pod", names.fence_pod_name(look.sts.name)))


def _get_scheduled_pod(look: StepState, ordinal: int) -> Object | None:
    """The member's pod, where it has a node."""
    pod = look.find_pod(ordinal)
    return pod if pod and pod["spec"].get("nodeName") else None


def check_preconditions(look: StepState, ordinal: int, fenced: bool) -> t.Iterator[Reason]:
    """Why not. The member itself may be ill: that is what it is fenced for."""
    note, m = read_fence_record(look), members.find_member(look.observation, ordinal)
    if note and note.ordinal != ordinal:
        yield Reason("member_fenced", f"it is member {note.ordinal} that is fenced", note.ordinal)
    elif m is None and (fenced or note is None):
        yield Reason("ordinal_unknown", f"there is no member {ordinal}")
    elif m and fenced and (note is None or members.is_ordinal_running(look.observation, ordinal)):
        yield from _check_member_can_stop(look, m)


def _check_member_can_stop(look: StepState, m: Member) -> t.Iterator[Reason]:
    yield from steps.list_health_problems(look, [m.ordinal])
    if m.pvc is None or m.pvc.phase != "Bound" or m.pvc.terminating:
        yield Reason("claim_missing", f"member {m.ordinal} has no claim that would stay", m.ordinal)
    for each in look.health.restart_safety:
        if each.ordinal == m.ordinal and not each.is_safe:
            yield Reason(each.code, f"member {m.ordinal} may not go: {each.reason}", m.ordinal)


def format_inspection_hint(look: StepState, ordinal: int) -> str:
    """What is said of a member that is fenced."""
    shell = f"``kubectl exec -it {names.fence_pod_name(look.sts.name)} -n {look.namespace} -- sh``"
    return f"{look.get_pod_name(ordinal)} is fenced; its files are in {jobs.SOURCE_MOUNT}: {shell}"


def build_plan(look: StepState, ordinal: int, fenced: bool) -> list[str]:
    """What becomes of it, and of the others."""
    note, name = read_fence_record(look), look.get_pod_name(ordinal)
    if not fenced:
        unproven = any(reason.member == ordinal for reason in look.health.reasons)
        return [f"{name}  starts again on its own volume"] if note or unproven else []
    if note and _get_fence_pod(look) and not _get_scheduled_pod(look, ordinal):
        return ["the others are started, and proven"] if steps.list_health_problems(look, [ordinal]) else []

    lines = [f"{name}  stops, and starts no more until its fence is lifted; its volume stays as it is"]
    if groups := list_groups_led_by(look, t.cast(Member, members.find_member(look.observation, ordinal))):
        lines.append(f"no writes to {', '.join(groups)} until the others have elected")
    return lines


def decide_fence(look: StepState, ordinal: int, mover: jobs.MoverConfig) -> Action:
    """The next action."""
    name, reader = look.get_pod_name(ordinal), _get_fence_pod(look)
    if against := tuple(check_preconditions(look, ordinal, True)):
        return steps.wait_or_stop(look, *against)

    m = t.cast(Member, members.find_member(look.observation, ordinal))
    if first := _start_higher_ordinals(look, ordinal):
        return first
    if read_fence_record(look) is None:
        noted = steps.build_statefulset_patch(
            look,
            f"{name}  is noted as fenced",
            {names.FENCED_ANNOTATION: state_annotations.serialize_record(build_blocked_member_record(m))},
        )
        return steps.check_health_gate(look, [ordinal]) or noted
    if reader is None:
        return Create(f"{name}  its volume gets a reader", _build_fence_pod(look, m, mover))

    view = views.parse_pod(reader, "rclone")
    if view.terminating or view.phase in ("Failed", "Succeeded"):
        return t.cast(Action, steps.plan_deletion(look, reader, f"{view.name} has ended"))
    if not view.container_running:
        text = f"{view.name} is {view.phase} {view.message}".strip()
        return steps.wait_or_stop(look, Reason(view.problem_code or "not_started", text))

    stops = steps.plan_deletion(look, _get_scheduled_pod(look, ordinal), f"{name}  stops")
    return stops or steps.check_health_gate(look, [ordinal]) or Done(format_inspection_hint(look, ordinal))


def _start_higher_ordinals(look: StepState, ordinal: int) -> Action | None:
    """The controller makes no pod above one that is not Ready."""
    return steps.plan_next_pod_creation(
        look, [m.ordinal for m in look.observation.members if m.ordinal > ordinal]
    )


def _build_fence_pod(look: StepState, m: Member, mover: jobs.MoverConfig) -> Object:
    task = jobs.MoverTask(
        names.fence_pod_name(look.sts.name),
        "rclone",
        (IDLE_SCRIPT,),
        node=m.pod.node if m.pod else "",
        affinity=pod_specs.build_blocking_anti_affinity(look.statefulset, [m.ordinal]),
        source_pvc=look.sts.pvc_name(m.ordinal),
        command=("/bin/sh", "-c"),
    )
    made = jobs.build_job(mover, task)["spec"]["template"]
    meta = {**made["metadata"], "name": task.name}
    return build_helper_pod(look.statefulset, meta, {**made["spec"], "restartPolicy": "Always"})


def needs_seed(look: StepState, ordinal: int) -> bool:
    """Has the log passed it by, where a snapshot would not make up for that? Without a majority no copy is
    made, and the member is what brings one back.
    """
    note, groups = read_fence_record(look), look.health.groups
    if note is None or note.ordinal != ordinal or _get_scheduled_pod(look, ordinal):
        return False
    marks = {group.name: note.marks.get(group.name, 0) for group in groups}
    return look.can_accept_writes and content.would_miss_log_window(
        look.observation, look.health, look.stability.write_rate, marks
    )


def decide_unfence(look: StepState, ordinal: int) -> Action:
    """The next action."""
    name, reader = look.get_pod_name(ordinal), _get_fence_pod(look)
    if read_fence_record(look) is None:
        back = [m.ordinal for m in look.observation.members if m.ordinal == ordinal]
        return (
            steps.plan_start_after_unblocking(look, back)
            or steps.check_health_gate(look)
            or Done(f"{name} serves again")
        )

    if first := _start_higher_ordinals(look, ordinal):
        return first
    if reader and not names.is_pvc_terminating(reader):
        others = [
            m for m in look.observation.members if m.ordinal != ordinal and m.pod and not m.pod.problem_code
        ]
        electing = (
            2 * len(others) > len(look.observation.members)
            and look.stability.stall.stalled_seconds < ELECTION_WAIT_SECONDS
        )
        if electing and not look.can_accept_writes:
            return steps.wait_or_stop(look, Reason("no_leader", "the others are yet to elect"))
        if needs_seed(look, ordinal):
            return Hold.from_reasons(
                Reason("changed_meanwhile", f"member {ordinal} needs a copy by now", ordinal)
            )

    lifted = steps.build_statefulset_patch(
        look, f"{name}  is fenced no longer", {names.FENCED_ANNOTATION: None}
    )
    return steps.plan_deletion(look, reader, f"{name}  the reader of its volume goes") or lifted
