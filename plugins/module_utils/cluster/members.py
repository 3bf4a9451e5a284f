# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A member and its set: has the partition let it go, does it serve, is it on its way. Pure."""

from __future__ import annotations

import re
import typing as t

from ..aliases import Object
from ..errors import Refused
from .model import Member, Observation, Pod, Reason, StatefulSetView
from .names import BOOTSTRAP_ANNOTATION, FENCED_ANNOTATION, HIBERNATION_ANNOTATION, SCALING_ANNOTATION


def get_partition_index(m: Member, sts: StatefulSetView) -> int:
    """What the partition is compared with."""
    return m.ordinal - sts.first_ordinal


def is_serving(m: Member) -> bool:
    return m.pod is not None and m.pod.ready and not m.pod.terminating


def describe_pod_stage(m: Member) -> str:
    """How far a pod is, in words that are few."""
    if m.pod is None:
        return "gone"
    if m.pod.terminating:
        return "stops"
    if m.pod.ready:
        return "ready"
    return "answers" if m.raft else "runs" if m.pod.container_running else "waits"


def targets_current_revision(sts: StatefulSetView) -> bool:
    """The wanted revision is the one that the update began from: pods that are made anew come back on it
    whatever the partition.
    """
    return bool(sts.update_revision) and sts.current_revision == sts.update_revision


def can_update_in_any_order(sts: StatefulSetView) -> bool:
    """A deleted pod comes back on the wanted revision whatever its ordinal, so any order can be had by
    deleting.
    """
    return sts.strategy != "RollingUpdate" or targets_current_revision(sts)


def is_up_to_date(m: Member, sts: StatefulSetView) -> bool:
    """Its pod has the wanted revision, and is none that is to be made anew as it is."""
    return _has_update_revision(m, sts) and m.pod is not None and m.pod.uid not in sts.restart_pod_uids


def _has_update_revision(m: Member, sts: StatefulSetView) -> bool:
    return m.pod is not None and m.pod.revision == sts.update_revision


def list_outdated_members(seen: Observation, sts: StatefulSetView) -> list[Member]:
    """Members whose pod is to go, in the order of their ordinals."""
    return [m for m in seen.members if m.pod is not None and not is_up_to_date(m, sts)]


def is_released_for_update(m: Member, sts: StatefulSetView) -> bool:
    """The partition lets the controller take it, which it does for another revision alone."""
    return not _has_update_revision(m, sts) and is_at_or_above_partition(m.ordinal, sts)


def is_at_or_above_partition(ordinal: int, sts: StatefulSetView) -> bool:
    """The partition leaves this ordinal to the wanted revision."""
    return sts.strategy == "RollingUpdate" and ordinal - sts.first_ordinal >= sts.partition


def predict_pod_revision(ordinal: int, sts: StatefulSetView) -> str:
    """The revision of the pod that the controller would make for this ordinal now."""
    wanted = can_update_in_any_order(sts) or is_at_or_above_partition(ordinal, sts)
    return sts.update_revision if wanted else sts.current_revision


def is_about_to_terminate(ordinal: int, pod: Pod, sts: StatefulSetView) -> bool:
    """Its pod is on the way out, or may be at any moment."""
    return pod.terminating or (pod.revision != sts.update_revision and is_at_or_above_partition(ordinal, sts))


def find_orphaned_pods(pods: t.Iterable[Object], name: str) -> dict[int, Object]:
    """The pods that a set of this name has left behind when it was deleted without them, by ordinal: they
    have a member's name, mount that member's claim, and belong to nobody.
    """
    member_name = re.compile(re.escape(name) + "-(0|[1-9][0-9]*)")
    found = {}
    for pod in pods:
        meta = pod["metadata"]
        match = member_name.fullmatch(meta["name"])
        owned = any(owner.get("controller") for owner in meta.get("ownerReferences", []))
        if not match or owned:
            continue

        volumes = pod["spec"].get("volumes", [])
        claims = [v.get("persistentVolumeClaim", {}).get("claimName", "") for v in volumes]
        if any(claim.endswith(f"-{meta['name']}") for claim in claims):
            found[int(match[1])] = pod
    return found


def find_member(seen: Observation, ordinal: int) -> Member | None:
    """The member of this ordinal."""
    return next((m for m in seen.members if m.ordinal == ordinal), None)


def is_ordinal_serving(seen: Observation, ordinal: int) -> bool:
    """Is its pod Ready and meant to stay?"""
    m = find_member(seen, ordinal)
    return m is not None and is_serving(m)


def is_ordinal_running(seen: Observation, ordinal: int) -> bool:
    """Does a container of its own run, so that it may be asked?"""
    m = find_member(seen, ordinal)
    return m is not None and m.pod is not None and m.pod.container_running and not m.pod.terminating


def check_unfinished_operations(annotations: t.Mapping[str, str]) -> t.Iterator[Reason]:
    """Why the set has other members than usual by our own doing; nothing else changes it meanwhile."""
    if BOOTSTRAP_ANNOTATION in annotations:
        yield Reason("bootstrap_unfinished", "the first deployment has not started all members yet")
    if HIBERNATION_ANNOTATION in annotations:
        yield Reason("asleep", "the cluster hibernates, or has not ended to wake")
    if SCALING_ANNOTATION in annotations:
        yield Reason("scale_unfinished", "a change of the number of members was begun and has not ended")
    if FENCED_ANNOTATION in annotations:
        yield Reason("member_fenced", "a member is kept from starting: the others cannot lose one more")


def find_restart_obstacle(m: Member, seen: Observation) -> str:
    """Why a member that is stopped would not come back as it is; empty where it would."""
    if m.pod is None or seen.sts is None:
        return f"member {m.ordinal} has no pod"
    if m.pvc is None or m.pvc.terminating:
        return f"the claim of member {m.ordinal} is being deleted"
    if seen.missing_config_maps:
        return f"member {m.ordinal} would wait for ConfigMap {seen.missing_config_maps[0]}"
    if m.ordinal in seen.unschedulable_reasons:
        return seen.unschedulable_reasons[m.ordinal]
    if not seen.sts.generation_observed or m.pod.revision != predict_pod_revision(m.ordinal, seen.sts):
        return f"member {m.ordinal} would come back on another revision"
    return ""


def check_no_update_in_progress(seen: Observation) -> t.Iterator[Refused]:
    """A pod that is made anew now may come back on another revision than it had."""
    sts = seen.sts
    if sts is None:
        return
    old = [str(m.ordinal) for m in seen.members if m.pod and m.pod.revision != sts.update_revision]
    if old:
        text = f"an update is under way; not on the newest revision yet: {', '.join(old)}"
        yield Refused("revisions_differ", text)
