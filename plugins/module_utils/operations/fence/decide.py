# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Preconditions, plan and next action for fencing a member and for unfencing it. Pure.

A fenced member is stopped and blocked from starting, so that its volume can be inspected. One pod, the fence
pod, serves both purposes: it mounts the member's PVC, and its anti-affinity keeps the member's pod from being
scheduled on any node.
"""

from __future__ import annotations

import typing as t
from collections.abc import Iterator

from ...base.aliases import Object
from ...base.errors import end_sentence
from ...cluster import members, names, views
from ...cluster.health import content
from ...cluster.model import Member, Reason
from ...copies import jobs
from ...engine import steps
from ...engine.model import Hold
from ...engine.steps import Action, Create, Done, StepState
from ...records import state_annotations
from ...records.state_annotations import StoppedMemberRecord
from ...render import pod_specs
from ..gather.decide import build_stopped_member_record, list_raft_groups_led_by_member

# PID 1 in a container ignores SIGTERM unless it installs a handler, so the script needs the trap.
IDLE_SCRIPT = "trap exit TERM; while :; do sleep 1; done"
# Time for two of the longest elections. Only a leader can show whether the raft log still has the entries
# that the fenced member needs.
ELECTION_WAIT_SECONDS = 80.0


def read_fenced_member_annotation(state: StepState) -> StoppedMemberRecord | None:
    """Return the StatefulSet annotation's data about the fenced (deliberately stopped) member, or None."""
    return state_annotations.read_record_from_annotation(
        StoppedMemberRecord, state.sts.annotations, names.FENCED_ANNOTATION
    )


def _get_volume_inspection_pod(state: StepState) -> Object | None:
    return state.objects.get(("Pod", names.get_fencing_pod_name(state.sts.name)))


def _get_scheduled_pod(state: StepState, ordinal: int) -> Object | None:
    """Return the member's pod, or None if it does not exist or is not assigned to a node."""
    pod = state.find_pod(ordinal)
    return pod if pod and pod["spec"].get("nodeName") else None


def check_preconditions(state: StepState, ordinal: int, should_fence: bool) -> Iterator[Reason]:
    """Yield the reasons why the member cannot be fenced (stopped for inspection) or started again.

    The member itself is allowed to be unhealthy, because that is the usual reason to fence it.
    """
    record, member = read_fenced_member_annotation(state), members.find_member(state.observation, ordinal)
    if record and record.ordinal != ordinal:
        message = (
            f"Cannot fence or unfence member {ordinal} while member {record.ordinal} is fenced (stopped for"
            " inspection)."
        )
        yield Reason("member_fenced", message, record.ordinal)
    elif member is None and (should_fence or record is None):
        yield Reason("ordinal_unknown", f"StatefulSet {state.sts.name} has no member with ordinal {ordinal}.")
    elif (
        member
        and should_fence
        and (record is None or members.is_pod_running_at_ordinal(state.observation, ordinal))
    ):
        yield from _check_member_can_stop(state, member)


def _check_member_can_stop(state: StepState, member: Member) -> Iterator[Reason]:
    yield from steps.list_health_problems(state, [member.ordinal])
    if member.pvc is None or member.pvc.phase != "Bound" or member.pvc.terminating:
        yield Reason(
            "claim_missing",
            f"Cannot fence member {member.ordinal}: PVC {state.sts.pvc_name(member.ordinal)} is missing, is"
            " not Bound or is being deleted.",
            member.ordinal,
        )
    for safety in state.health.restart_safety:
        if safety.ordinal == member.ordinal and not safety.is_safe:
            yield Reason(
                safety.code,
                f"Cannot stop member {member.ordinal}: {end_sentence(safety.reason)}",
                member.ordinal,
            )


def format_inspection_hint(state: StepState, ordinal: int) -> str:
    """Return the message that says that the member is stopped, and how to open a shell on its volume."""
    command = f"``kubectl exec -it {names.get_fencing_pod_name(state.sts.name)} -n {state.namespace} -- sh``"
    return (
        f"{state.get_pod_name(ordinal)} is fenced (stopped). To inspect its files in {jobs.SOURCE_MOUNT},"
        f" run {command}"
    )


def build_plan(state: StepState, ordinal: int, should_fence: bool) -> list[str]:
    """Return the plan lines for stopping (fencing) the member or for starting it again.

    The lines include the effect on the other members. The list is empty if there is nothing to do.
    """
    record, pod_name = read_fenced_member_annotation(state), state.get_pod_name(ordinal)
    if not should_fence:
        is_unhealthy = any(reason.member == ordinal for reason in state.health.reasons)
        return [f"{pod_name}  starts again on its existing volume"] if record or is_unhealthy else []
    if record and _get_volume_inspection_pod(state) and not _get_scheduled_pod(state, ordinal):
        return (
            ["the other members are started and must pass the health check"]
            if steps.list_health_problems(state, [ordinal])
            else []
        )

    lines = [f"{pod_name}  stops and cannot start until it is unfenced; its volume is not changed"]
    if groups := list_raft_groups_led_by_member(
        state, t.cast(Member, members.find_member(state.observation, ordinal))
    ):
        lines.append(f"writes to {', '.join(groups)} stop until the other members elect a new raft leader")
    return lines


def choose_action_to_fence_member(state: StepState, ordinal: int, mover: jobs.DataMoverConfig) -> Action:
    """Return the next action to fence a member, which means to stop it for inspection.

    The steps are: annotate the StatefulSet, create the fence pod, delete the member's pod. The fence pod
    mounts the member's volume and blocks the member from starting.
    """
    pod_name, fence_pod = state.get_pod_name(ordinal), _get_volume_inspection_pod(state)
    if blockers := tuple(check_preconditions(state, ordinal, True)):
        return steps.decide_wait_or_stop(state, *blockers)

    member = t.cast(Member, members.find_member(state.observation, ordinal))
    if start_action := _create_missing_higher_ordinal_pod(state, ordinal):
        return start_action
    if read_fenced_member_annotation(state) is None:
        record_patch = steps.build_statefulset_patch(
            state,
            f"{pod_name}  recording on the StatefulSet that the member is fenced (stopped for inspection)",
            {
                names.FENCED_ANNOTATION: state_annotations.serialize_record_for_annotation(
                    build_stopped_member_record(member)
                )
            },
        )
        return steps.check_health_before_next_step(state, [ordinal]) or record_patch
    if fence_pod is None:
        return Create(
            f"{pod_name}  creating the fence pod, which mounts the member's volume and keeps the member"
            " stopped",
            _build_volume_inspection_pod(state, member, mover),
        )

    pod_view = views.parse_pod(fence_pod, "rclone")
    if pod_view.is_terminating_or_ended:
        description = f"deleting the fence pod {pod_view.name}, which has terminated"
        return t.cast(Action, steps.plan_pod_or_pvc_deletion(state, fence_pod, description))
    if not pod_view.container_running:
        message = (
            f"The container of the fence pod {pod_view.name}, which mounts the stopped member's volume for"
            f" inspection, is not running (pod phase {pod_view.phase}). {pod_view.message}"
        ).strip()
        return steps.decide_wait_or_stop(
            state, Reason(pod_view.problem_code or "not_started", end_sentence(message))
        )

    stop_action = steps.plan_pod_or_pvc_deletion(
        state, _get_scheduled_pod(state, ordinal), f"{pod_name}  stopping the member"
    )
    return (
        stop_action
        or steps.check_health_before_next_step(state, [ordinal])
        or Done(format_inspection_hint(state, ordinal))
    )


def _create_missing_higher_ordinal_pod(state: StepState, ordinal: int) -> Action | None:
    """Return the action that creates a missing member pod above ``ordinal``, or None if none is missing.

    The StatefulSet controller does not create a pod while a pod with a lower ordinal is not Ready.
    """
    return steps.plan_next_pod_creation(
        state, [member.ordinal for member in state.observation.members if member.ordinal > ordinal]
    )


def _build_volume_inspection_pod(state: StepState, member: Member, mover: jobs.DataMoverConfig) -> Object:
    task = jobs.DataMoverTask(
        names.get_fencing_pod_name(state.sts.name),
        "rclone",
        (IDLE_SCRIPT,),
        node=member.pod.node if member.pod else "",
        affinity=pod_specs.build_anti_affinity_to_block_scheduling(state.statefulset, [member.ordinal]),
        source_pvc=state.sts.pvc_name(member.ordinal),
        command=("/bin/sh", "-c"),
    )
    template = jobs.build_job(mover, task)["spec"]["template"]
    metadata = {**template["metadata"], "name": task.name}
    return pod_specs.build_helper_pod(
        state.statefulset, metadata, {**template["spec"], "restartPolicy": "Always"}
    )


def needs_cloned_volume(state: StepState, ordinal: int) -> bool:
    """Return whether the fenced (stopped) member must restart on a clone of a healthy member's volume.

    It must if the raft log no longer has the entries that the member missed, and a raft snapshot would not
    restore them.

    Return False if the cluster has no quorum. No clone can be made then, and the member is needed to restore
    the quorum.
    """
    record, groups = read_fenced_member_annotation(state), state.health.groups
    if record is None or record.ordinal != ordinal or _get_scheduled_pod(state, ordinal):
        return False
    last_log_indexes = {group.name: record.marks.get(group.name, 0) for group in groups}
    return state.can_accept_writes and content.would_fall_behind_log_retention(
        state.observation, state.health, state.stability.write_rate, last_log_indexes
    )


def choose_action_to_unfence_member(state: StepState, ordinal: int) -> Action:
    """Return the next action to start a fenced (deliberately stopped) member again.

    The steps are: delete the pod that blocks the member, remove the StatefulSet's annotation, start the
    member.
    """
    pod_name, fence_pod = state.get_pod_name(ordinal), _get_volume_inspection_pod(state)
    if read_fenced_member_annotation(state) is None:
        ordinals_to_start = [
            member.ordinal for member in state.observation.members if member.ordinal == ordinal
        ]
        return (
            steps.plan_start_of_unblocked_members(state, ordinals_to_start)
            or steps.check_health_before_next_step(state)
            or Done(f"{pod_name} is unfenced and is serving again.")
        )

    if start_action := _create_missing_higher_ordinal_pod(state, ordinal):
        return start_action
    if fence_pod and not names.is_terminating(fence_pod):
        other_members = [
            member
            for member in state.observation.members
            if member.ordinal != ordinal and member.pod and not member.pod.problem_code
        ]
        is_election_expected = (
            2 * len(other_members) > len(state.observation.members)
            and state.stability.stall.stalled_seconds < ELECTION_WAIT_SECONDS
        )
        if is_election_expected and not state.can_accept_writes:
            return steps.decide_wait_or_stop(
                state, Reason("no_leader", "The other members have not elected a raft leader yet.")
            )
        if needs_cloned_volume(state, ordinal):
            message = (
                f"Member {ordinal} has now missed more entries than the raft log keeps, so it needs a copy of"
                " a healthy member's volume."
            )
            return Hold.from_reasons(Reason("changed_meanwhile", message, ordinal))

    remove_record_patch = steps.build_statefulset_patch(
        state,
        f"{pod_name}  removing the StatefulSet annotation that marks the member as fenced (stopped)",
        {names.FENCED_ANNOTATION: None},
    )
    return (
        steps.plan_pod_or_pvc_deletion(state, fence_pod, f"{pod_name}  deleting the fence pod")
        or remove_record_patch
    )
