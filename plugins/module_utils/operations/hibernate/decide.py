# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Preconditions, plan and next action for hibernating a cluster and for waking it. Pure.

The followers stop together, and all members start together. Otherwise two members could accept writes while
the third falls too far behind the raft log.

A StatefulSet scales down from its highest ordinal. To stop the leader last, the StatefulSet's ordinal range
is briefly reduced to the leader's ordinal.
"""

from __future__ import annotations

import typing as t
from collections.abc import Iterator, Sequence

from ...base.aliases import Object
from ...cluster import names, views
from ...cluster.members import check_no_update_in_progress
from ...cluster.model import Reason
from ...cluster.names import WHEN_SCALED_IN
from ...cluster.volumes import pvc_findings
from ...cluster.volumes.data_annotations import was_created_with_data
from ...engine import steps
from ...engine.clients import client_access
from ...engine.model import Hold
from ...engine.steps import Action, Done, Patch, StepState
from ...k8s.api_server_peers import ApiServerSource
from ...records import state_annotations
from ...records.state_annotations import HibernationRecord
from ..gather.decide import list_raft_groups_led_by_member


def read_hibernation_record(state: StepState) -> HibernationRecord | None:
    """Return the members' state that was recorded when the cluster hibernated, or None if there is none."""
    return state_annotations.read_record_from_annotation(
        HibernationRecord, state.sts.annotations, names.HIBERNATION_ANNOTATION
    )


def find_active_hibernation(state: StepState) -> HibernationRecord | None:
    """Return the state that was recorded at hibernation, or None if the cluster is not hibernating.

    A cluster whose members are all running and healthy is not hibernating, even if the annotation still
    exists.
    """
    record = read_hibernation_record(state)
    return None if record and state.sts.replicas == len(record.volumes) and state.health.healthy else record


def build_ordinal_range_spec(first_ordinal: int, replicas: int) -> Object:
    """Return the StatefulSet ``spec`` fields that set its first ordinal and its number of replicas."""
    return {"replicas": replicas, "ordinals": {"start": first_ordinal} if first_ordinal else None}


def _get_remaining_pods(state: StepState, record: HibernationRecord) -> dict[int, Object]:
    return {ordinal: pod for ordinal in record.ordinals if (pod := state.find_pod(ordinal))}


def _choose_last_ordinal_to_stop(state: StepState) -> int:
    return max(
        state.observation.members, key=lambda member: len(list_raft_groups_led_by_member(state, member))
    ).ordinal


def check_hibernate_preconditions(state: StepState) -> Iterator[Reason]:
    """Yield the reasons why the cluster cannot hibernate.

    The cluster must be healthy, because otherwise it could not pass the health check when it wakes.
    """
    yield from pvc_findings.check_retention_policy(
        trigger for trigger in state.sts.pvc_deletion_triggers if trigger == WHEN_SCALED_IN
    )
    if find_active_hibernation(state) is None:
        yield from steps.list_health_problems(state)
        for pvc in filter(None, (member.pvc for member in state.observation.members)):
            yield from pvc_findings.check_can_be_mounted_again(pvc)
        yield from (
            Reason(error.reason, str(error)) for error in check_no_update_in_progress(state.observation)
        )


def build_hibernate_plan(state: StepState) -> list[str]:
    """Return lines that describe the order in which the members stop; empty if all have stopped."""
    record = find_active_hibernation(state)
    if record and not state.sts.replicas and not _get_remaining_pods(state, record):
        return []
    last_pod_name = state.get_pod_name(record.leader if record else _choose_last_ordinal_to_stop(state))
    return [
        f"all members of {state.sts.name} stop, and the cluster serves no clients until it is woken",
        f"the followers stop first, then the leader {last_pod_name}",
    ]


def choose_action_to_hibernate_cluster(state: StepState) -> Action:
    """Return the next action to hibernate: record the members' state, stop the followers, stop the leader."""
    sts, record = state.sts, find_active_hibernation(state)
    if record is None and (gate_action := steps.check_health_before_next_step(state)):
        return gate_action
    if blockers := tuple(check_hibernate_preconditions(state)):
        return Hold(blockers)

    if record is None or sts.replicas > 1:
        record = record or _build_hibernation_record(state)
        leader_only_spec = build_ordinal_range_spec(record.leader, min(1, sts.replicas - 1))
        description = "recording each member's raft term and applied index, and stopping the followers"
        return steps.build_statefulset_patch(
            state,
            description,
            {names.HIBERNATION_ANNOTATION: state_annotations.serialize_record_for_annotation(record)},
            **leader_only_spec,
        )
    if not sts.generation_observed:
        message = f"The StatefulSet controller has not yet observed the scale-down of StatefulSet {sts.name}."
        return steps.decide_wait_or_stop(state, Reason("set_not_observed", message))

    pods_to_stop = [
        pod
        for ordinal, pod in _get_remaining_pods(state, record).items()
        if ordinal != record.leader or not sts.replicas
    ]
    if pods_to_stop:
        pod = min(pods_to_stop, key=names.is_terminating)
        return t.cast(
            Action,
            steps.plan_pod_or_pvc_deletion(state, pod, f"{pod['metadata']['name']}  stopping the member"),
        )
    if sts.replicas:
        return steps.build_statefulset_patch(
            state,
            f"{state.get_pod_name(record.leader)}  stopping the member",
            {},
            **build_ordinal_range_spec(record.first, 0),
        )
    return Done(f"{sts.name} is hibernating.")


def _build_hibernation_record(state: StepState) -> HibernationRecord:
    member_raft_views = [member.raft or {} for member in state.observation.members]
    return HibernationRecord(
        first=state.sts.first_ordinal,
        leader=_choose_last_ordinal_to_stop(state),
        template=state.sts.template_hash,
        volumes=[member.pvc.volume if member.pvc else "" for member in state.observation.members],
        terms=[
            {group_name: view.term or 0 for group_name, view in views_by_group.items()}
            for views_by_group in member_raft_views
        ],
        applied=[
            {group_name: view.applied or 0 for group_name, view in views_by_group.items()}
            for views_by_group in member_raft_views
        ],
    )


# Waking


def get_network_policy(state: StepState) -> Object | None:
    """Return the members' NetworkPolicy, or None if the cluster has none."""
    return state.objects.get(("NetworkPolicy", state.sts.name))


def restore_client_access(state: StepState) -> Patch | None:
    """Return the Patch that makes the NetworkPolicy allow clients again, or None if they are not blocked."""
    policy = get_network_policy(state)
    if policy is None or not client_access.is_blocking_clients(policy):
        return None
    return Patch(
        "allowing client traffic again in the NetworkPolicy",
        policy,
        client_access.build_patch_to_unblock_clients(policy, {}),
    )


def list_members_on_restored_volumes(state: StepState) -> list[int]:
    """Return the ordinals of the hibernated members whose PVCs another tool has restored to new volumes."""
    record = read_hibernation_record(state)
    return [
        ordinal
        for ordinal, volume_name in (zip(record.ordinals, record.volumes, strict=True) if record else ())
        if (pvc := state.find_pvc(ordinal))
        and was_created_with_data(pvc)
        and pvc["spec"].get("volumeName") != volume_name
    ]


def check_wake_preconditions(state: StepState, is_confirmed: bool = False) -> Iterator[Reason]:
    """Yield the reasons why the hibernating cluster cannot be started again.

    The pod template and the members' volumes must be the same as before hibernation, and the ConfigMaps must
    exist. If the cluster is not hibernating, yield its health problems instead.

    :param is_confirmed: the user accepts volumes that another tool has restored.
    """
    record = read_hibernation_record(state)
    if record is None:
        yield from steps.list_health_problems(state)
        return

    if record.template not in (
        state.sts.template_hash,
        views.hash_pod_template_legacy(state.statefulset["spec"]["template"]),
    ):
        message = (
            f"Cannot wake StatefulSet {state.sts.name}: its pod template was changed during hibernation, and"
            " all members would start on that untested template at once. Revert the change."
        )
        yield Reason("foreign_change", message)
    yield from (
        Reason("named_missing", f"ConfigMap {name} does not exist.")
        for name in state.observation.missing_config_maps
    )

    restored = list_members_on_restored_volumes(state)
    if restored and not is_confirmed:
        hint = (
            "To start the members on these volumes, run the ``wake`` playbook with"
            f" ``pc_confirm={state.sts.name}``."
        )
        yield Reason(
            "volume_changed", f"The cluster was not woken: {_describe_restored(restored)}.", hint=hint
        )
    for ordinal, volume_name in zip(record.ordinals, record.volumes, strict=True):
        if ordinal in restored:
            continue
        pvc = state.find_pvc(ordinal)
        is_bound = pvc and pvc.get("status", {}).get("phase") == "Bound" and not names.is_terminating(pvc)
        if not (pvc and is_bound and pvc["spec"].get("volumeName") == volume_name):
            message = (
                f"PVC {state.sts.pvc_name(ordinal)} is not bound to PersistentVolume {volume_name}, which"
                f" member {ordinal} used before hibernation."
            )
            yield Reason("volume_changed", message, ordinal)


def _describe_restored(ordinals: list[int]) -> str:
    return (
        f"another tool has restored the volumes of members {ordinals}. After you confirm, the volumes are"
        " accepted only if the members have every raft entry from before the hibernation"
    )


def build_wake_plan(state: StepState) -> list[str]:
    """Return the plan lines for starting the members, with the effect on clients; empty if awake."""
    record = read_hibernation_record(state)
    if record is None:
        return []
    client_access_line = (
        "clients are blocked until all members are running and are confirmed to have the same records"
    )
    if get_network_policy(state) is None:
        client_access_line = (
            "the cluster has no NetworkPolicy, so clients can connect before all members"
            " pass the health check"
        )
    return [
        f"{state.sts.name} wakes: {len(record.volumes)} members start in ordinal order",
        client_access_line,
        *map(_describe_restored, filter(None, [list_members_on_restored_volumes(state)])),
    ]


def choose_action_to_wake_cluster(
    state: StepState, api_server_cidrs: Sequence[ApiServerSource], is_confirmed: bool = False
) -> Action:
    """Return the next action to wake the cluster: block clients, start and verify members, allow clients.

    :param api_server_cidrs: the addresses of the Kubernetes API server, which must not be blocked.
    """
    sts, record = state.sts, read_hibernation_record(state)
    if record is None:
        return Done(f"{sts.name} is awake: all {sts.replicas} members have the data that they had before.")
    if blockers := tuple(check_wake_preconditions(state, is_confirmed)):
        return Hold(blockers)

    if [member.ordinal for member in state.observation.members] != list(record.ordinals):
        policy = get_network_policy(state)
        if policy and not client_access.is_blocking_clients(policy):
            return Patch(
                "blocking client traffic in the NetworkPolicy",
                policy,
                client_access.build_patch_to_block_clients(policy, "wake", api_server_cidrs),
            )
        return steps.build_statefulset_patch(
            state, "starting all members", {}, **build_ordinal_range_spec(record.first, len(record.volumes))
        )

    if pending_action := steps.plan_next_pod_creation(
        state, record.ordinals
    ) or steps.check_health_before_next_step(state):
        return pending_action
    if data_loss_reasons := list(_check_no_raft_entries_lost(state, record)):
        return steps.decide_wait_or_stop(state, *data_loss_reasons)
    bindings = pvc_findings.collect_pvc_bindings(each.pvc for each in state.observation.members if each.pvc)
    return restore_client_access(state) or steps.build_statefulset_patch(
        state,
        "removing the hibernation annotation from the StatefulSet",
        {
            names.HIBERNATION_ANNOTATION: None,
            **pvc_findings.build_pvc_bindings_annotation(sts.annotations, bindings),
        },
    )


def _check_no_raft_entries_lost(state: StepState, record: HibernationRecord) -> Iterator[Reason]:
    """Yield a reason for each member whose raft term or applied index is lower than before hibernation.

    Comparing the members with each other is not enough, because all of them may have lost the same entries.
    """
    for member, terms, applied_indexes in zip(state.observation.members, record.terms, record.applied):
        for group_name, view in (member.raft or {}).items():
            recorded_term, recorded_index = terms.get(group_name, 0), applied_indexes.get(group_name, 0)
            if (view.term or 0) < recorded_term or (view.applied or 0) < recorded_index:
                current_position = f"Member {member.ordinal} is at entry {view.applied} in term {view.term}"
                message = (
                    f"{current_position} of raft group {group_name}, but it had reached entry"
                    f" {recorded_index} in term {recorded_term} before hibernation."
                )
                yield Reason("woke_behind", message, member.ordinal, group_name)
