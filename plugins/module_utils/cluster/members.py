# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Answers questions about one member: whether it is serving, up to date or about to restart. Does no I/O."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping

from ..base.aliases import Object
from ..base.errors import Refused
from ..base.timestamps import parse_timestamp
from ..base.untrusted import try_parse_record
from ..k8s.objects import get_annotations
from ..records.state_annotations import StoppedMember
from .model import Member, Observation, Pod, Reason, StatefulSetView
from .names import (
    BOOTSTRAP_ANNOTATION,
    FENCED_ANNOTATION,
    HIBERNATION_ANNOTATION,
    OFFLINE_ANNOTATION,
    SCALING_ANNOTATION,
)

CRASH_LOOP_RUN_SECONDS = 10.0  # includes the kubelet's delay in reporting the next crash


def get_zero_based_ordinal(member: Member, sts: StatefulSetView) -> int:
    """Return the member's zero-based position, which Kubernetes compares with the update partition."""
    return member.ordinal - sts.first_ordinal


def is_serving(member: Member) -> bool:
    """Return whether the member's pod is Ready and not terminating."""
    return member.pod is not None and member.pod.ready and not member.pod.terminating


def is_between_crashes(member: Member, now: float) -> bool:
    """Return whether the member's container has crashed repeatedly, and is down or has only just started.

    Kubernetes does not report CrashLoopBackOff for a few seconds after each start.
    """
    pod = member.pod
    if pod is None or pod.crash_count < 2:
        return False
    started_at = parse_timestamp(pod.started_at)
    return not pod.container_running if started_at is None else now - started_at < CRASH_LOOP_RUN_SECONDS


def get_pod_lifecycle_stage(member: Member) -> str:
    """Return one word for the lifecycle stage of the member's pod, such as ``gone`` or ``ready``.

    An operation counts it as progress when the pod reaches a stage that it has not been in before.
    """
    if member.pod is None:
        return "gone"
    if member.pod.terminating:
        return "stops"
    if member.pod.ready:
        return "ready"
    return "answers" if member.raft else "runs" if member.pod.container_running else "waits"


def is_update_revision_current(sts: StatefulSetView) -> bool:
    """Return whether the update revision equals the current revision, as it does during a rollback.

    Recreated pods then get that revision regardless of the partition.
    """
    return bool(sts.update_revision) and sts.current_revision == sts.update_revision


def can_update_in_any_order(sts: StatefulSetView) -> bool:
    """Return whether a deleted pod is recreated on the update revision regardless of its ordinal."""
    return sts.strategy != "RollingUpdate" or is_update_revision_current(sts)


def is_up_to_date(member: Member, sts: StatefulSetView) -> bool:
    """Return whether the member's pod has the update revision and is not waiting to be restarted."""
    return (
        _has_update_revision(member, sts)
        and member.pod is not None
        and member.pod.uid not in sts.restart_pod_uids
    )


def _has_update_revision(member: Member, sts: StatefulSetView) -> bool:
    return member.pod is not None and member.pod.revision == sts.update_revision


def list_outdated_members(observation: Observation, sts: StatefulSetView) -> list[Member]:
    """Return the members whose pod still has to be recreated, sorted by ordinal."""
    return [
        member for member in observation.members if member.pod is not None and not is_up_to_date(member, sts)
    ]


def can_controller_update_member(member: Member, sts: StatefulSetView) -> bool:
    """Return whether the StatefulSet controller is allowed to update this member now.

    That is the case if the member has an old revision and its ordinal is at or above the update partition.
    """
    return not _has_update_revision(member, sts) and is_at_or_above_partition(member.ordinal, sts)


def is_at_or_above_partition(ordinal: int, sts: StatefulSetView) -> bool:
    """Return whether the rolling update's partition assigns the update revision to this ordinal."""
    return sts.strategy == "RollingUpdate" and ordinal - sts.first_ordinal >= sts.partition


def predict_pod_revision(ordinal: int, sts: StatefulSetView) -> str:
    """Return the revision that the controller would give a new pod with this ordinal now."""
    gets_update = can_update_in_any_order(sts) or is_at_or_above_partition(ordinal, sts)
    return sts.update_revision if gets_update else sts.current_revision


def is_about_to_terminate(ordinal: int, pod: Pod, sts: StatefulSetView) -> bool:
    """Return whether the pod is terminating, or the controller may delete it at any moment."""
    return pod.terminating or (pod.revision != sts.update_revision and is_at_or_above_partition(ordinal, sts))


def find_orphaned_pods(pods: Iterable[Object], name: str) -> dict[int, Object]:
    """Return the pods that were left running when StatefulSet ``name`` was deleted, by ordinal.

    Such a pod has a member's name, mounts that member's PVC, and has no controller.
    """
    pod_name_pattern = re.compile(re.escape(name) + "-(0|[1-9][0-9]*)")
    orphans = {}
    for pod in pods:
        metadata = pod["metadata"]
        match = pod_name_pattern.fullmatch(metadata["name"])
        has_controller = any(owner.get("controller") for owner in metadata.get("ownerReferences", []))
        if not match or has_controller:
            continue

        volumes = pod["spec"].get("volumes", [])
        pvc_names = [volume.get("persistentVolumeClaim", {}).get("claimName", "") for volume in volumes]
        if any(pvc_name.endswith(f"-{metadata['name']}") for pvc_name in pvc_names):
            orphans[int(match[1])] = pod
    return orphans


def find_member(observation: Observation, ordinal: int) -> Member | None:
    """Return the member with this ordinal, or None if there is none."""
    return next((member for member in observation.members if member.ordinal == ordinal), None)


def list_nodes_of_other_members(observation: Observation, ordinal: int | None) -> list[str]:
    """Return the node of each member that has a pod, except the member with this ordinal."""
    return [each.pod.node for each in observation.members if each.pod and each.ordinal != ordinal]


def is_pod_ready_at_ordinal(observation: Observation, ordinal: int) -> bool:
    """Return whether the pod with this ordinal is Ready and not terminating."""
    member = find_member(observation, ordinal)
    return member is not None and is_serving(member)


def is_pod_running_at_ordinal(observation: Observation, ordinal: int) -> bool:
    """Return whether the pod with this ordinal has a running server container and is not terminating."""
    member = find_member(observation, ordinal)
    return (
        member is not None
        and member.pod is not None
        and member.pod.container_running
        and not member.pod.terminating
    )


def find_unfinished_offline_upgrade(statefulset: Object | None) -> Reason | None:
    """Return the finding that blocks every operation until an offline upgrade has ended."""
    if statefulset is None or OFFLINE_ANNOTATION not in get_annotations(statefulset):
        return None
    text = "An offline upgrade is running or was interrupted. MQTT clients cannot connect until it has ended."
    return Reason("upgrade_unfinished", text)


def check_unfinished_operations(annotations: Mapping[str, str]) -> Iterator[Reason]:
    """Yield a finding for each unfinished first deployment, hibernation, scaling or fencing of a member.

    These operations change which members run, so no other operation may change the StatefulSet meanwhile.
    """
    if BOOTSTRAP_ANNOTATION in annotations:
        yield Reason("bootstrap_unfinished", "The first deployment has not started all members yet.")
    if HIBERNATION_ANNOTATION in annotations:
        yield Reason("asleep", "The cluster is hibernating or has not finished waking up.")
    if SCALING_ANNOTATION in annotations:
        yield Reason("scale_unfinished", "A scaling operation was started and has not finished.")
    if FENCED_ANNOTATION in annotations:
        ordinal = read_fenced_ordinal(annotations)
        member = "A member" if ordinal is None else f"Member {ordinal}"
        text = (
            f"{member} is fenced (kept from starting), so the cluster cannot afford to lose another member."
        )
        yield Reason("member_fenced", text, hint_values={"ordinal": ordinal})


def read_fenced_ordinal(annotations: Mapping[str, str]) -> int | None:
    """Return the ordinal of the fenced member; None if there is none, or if the annotation is damaged."""
    record = try_parse_record(StoppedMember, annotations.get(FENCED_ANNOTATION))
    return record.ordinal if record else None


def find_restart_obstacle(member: Member, observation: Observation) -> str:
    """Return why the member could not be stopped and started again with the same PVC and revision.

    Return an empty string if nothing prevents that.
    """
    if member.pod is None or observation.sts is None:
        return f"Member {member.ordinal} has no pod."
    if member.pvc is None or member.pvc.terminating:
        return f"The PVC of member {member.ordinal} is missing or is being deleted."
    if observation.missing_config_maps:
        return (
            f"Member {member.ordinal} could not start again, because ConfigMap"
            f" {observation.missing_config_maps[0]} does not exist."
        )
    if member.ordinal in observation.unschedulable_reasons:
        return observation.unschedulable_reasons[member.ordinal]
    if not observation.sts.generation_observed or member.pod.revision != predict_pod_revision(
        member.ordinal, observation.sts
    ):
        return (
            f"If its pod were deleted, member {member.ordinal} would restart on a different revision of the"
            " pod template than it runs now."
        )
    return ""


def format_ordinals_on_old_revisions(observation: Observation, sts: StatefulSetView) -> str:
    """Return the ordinals of the pods that do not run the update revision, as in ``0, 1``; empty if none."""
    return ", ".join(
        str(member.ordinal)
        for member in observation.members
        if member.pod and not _has_update_revision(member, sts)
    )


def check_no_update_in_progress(observation: Observation) -> Iterator[Refused]:
    """Yield a failed precondition if a rolling update is in progress.

    During an update, a pod that is recreated could come back with a different revision.
    """
    sts = observation.sts
    if sts and (outdated := format_ordinals_on_old_revisions(observation, sts)):
        text = (
            f"An update of StatefulSet {sts.name} is in progress. These members do not run the latest"
            f" revision yet: {outdated}."
        )
        yield Refused("revisions_differ", text)


def measure_ready_seconds(observation: Observation) -> dict[int, float]:
    """Return for how long each Ready member's server has been running and Ready, by ordinal."""
    return {
        # A pod can stay Ready while its server restarts.
        member.ordinal: max(
            0.0, observation.timestamp - max(pod.ready_since, parse_timestamp(pod.started_at) or 0)
        )
        for member in observation.members
        if (pod := member.pod) and pod.ready_since is not None
    }
