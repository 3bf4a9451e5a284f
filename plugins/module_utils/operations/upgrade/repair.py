# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides how a new pod template reaches members that cannot start with their current template. Pure.

A rolling update restarts a member only while the others are healthy, so it can never correct a memory limit
or a configuration that makes several members crash. A *repair* replaces the pods of the crashed members
first, and leaves all other pods to the rolling update.

A repair is safe for raft, because it stops no process that takes part in raft, and every member returns on
the volume that it had. It never introduces a server version, because no healthy cluster would test that
version before it writes to a majority of the volumes.
"""

from __future__ import annotations

import shlex
import typing as t
from collections import Counter
from collections.abc import Iterator, Mapping

from ...base.reasons import get_rule
from ...cluster import members
from ...cluster.model import Health, Member, Observation, Reason
from ...cluster.names import STAGED_ANNOTATION
from ...engine import steps
from ...engine.model import Hold
from ...engine.steps import Action, Delete, Done, StepState
from ...server.versions import parse_image_tag
from . import candidates

# Problems of the whole cluster that follow from its members being down.
OUTAGE_CODES = ("no_leader", "quorum_stale", "set_not_observed", "pod_cannot_be_created")
# Such a member could vote without its data, or bootstrap a separate cluster, once the others run again.
DOUBTFUL_VOLUME_CODES = (
    *("claim_missing", "claim_lost", "claim_pending", "claim_unknown", "claim_shared"),
    *("member_empty", "volume_empty", "wrong_id"),
)


def has_crashed(member: Member) -> bool:
    """Return whether the member's server keeps failing to start, and is certain to take no part in raft.

    A member that hangs or is cut off does not count, because it may still be voting.
    """
    pod = member.pod
    if pod is None or pod.terminating or pod.ready or member.raft:
        return False
    if pod.container_running:  # between two crashes
        return pod.crash_count > 1 and member.raft_error.reason == "port_closed"
    return bool(pod.problem_code or pod.crash_count)


def list_repairable_members(observation: Observation, health: Health) -> list[Member]:
    """Return the crashed members that have no problem with their volume, node or raft membership."""
    excluded = {reason.member for reason in health.reasons if not get_rule(reason.code).fixable_by_new_pod}
    return [
        member for member in observation.members if has_crashed(member) and member.ordinal not in excluded
    ]


def can_new_template_repair_cluster(observation: Observation, health: Health) -> bool:
    """Return whether members are down for a reason that a different pod template may remove."""
    has_rejected_pod = bool(observation.sts and observation.sts.pod_create_error)
    return has_rejected_pod or bool(list_repairable_members(observation, health))


def find_repair_blockers(observation: Observation, health: Health, image: str) -> list[Reason]:
    """Return the reasons why crashed members must not be restarted with a template that has this image."""
    blockers = [
        reason
        for reason in health.reasons
        if reason.code in DOUBTFUL_VOLUME_CODES
        or (
            reason.member is None
            and reason.code not in OUTAGE_CODES
            and not get_rule(reason.code).is_side_effect
        )
    ]
    return [*blockers, *_check_version_is_known(observation, health, image)]


def _check_version_is_known(observation: Observation, health: Health, image: str) -> Iterator[Reason]:
    """Yield a reason unless a responding member, or at least half of the pods, have this image's version.

    Pods that could not pull their image are ignored. If no pod has a tag, for example because an admission
    webhook replaces tags with digests, the version of the current pod template also counts.
    """
    if observation.sts is None or not health.reasons:
        return
    pods = [member.pod for member in observation.members if member.pod]
    images = [pod.image for pod in pods if pod.problem_code != "pod_image"]
    tags = Counter(map(parse_image_tag, images))
    known_tags = {tag for tag, count in tags.items() if 2 * count >= len(images)}
    known_tags |= {
        parse_image_tag(member.pod.image) for member in observation.members if member.pod and member.raft
    }
    if all(tag.startswith("sha256:") for tag in tags):
        images = [observation.sts.image]
        known_tags.add(parse_image_tag(observation.sts.image))
    if parse_image_tag(image) in known_tags:
        return

    current_image, problem = Counter(images).most_common(1)[0][0], health.reasons[0]
    message = (
        f"Cannot change the server version to {parse_image_tag(image)} while members are down:"
        f" {problem.code}: {problem.message}"
    )
    hint = (
        "Repair the members first, and change the version once the cluster is healthy. To fix their"
        " resources or configuration, run the playbook with their current image:"
        f" ``pc_image={shlex.quote(current_image)}``. If that image is why they are down, use the"
        " ``robustmq.placement_center.rollback`` playbook."
    )
    yield Reason(problem.code, message, hint=hint)


def _list_outdated_crashed_members(state: StepState) -> list[Member]:
    return [
        member
        for member in list_repairable_members(state.observation, state.health)
        if not members.is_up_to_date(member, state.sts)
    ]


def is_repair_needed(state: StepState) -> bool:
    """Return whether members are down that the rolling update would never give the current pod template.

    The rolling update handles one broken member by itself, provided that this member is the next to be
    updated. An interrupted repair is recognized by a deleted pod that the StatefulSet controller will not
    recreate, because a pod with a lower ordinal is not Ready.
    """
    observation, sts = state.observation, state.sts
    if sts.annotations.get(STAGED_ANNOTATION, sts.template_hash) != sts.template_hash:
        return False  # the rolling update reports that another tool has changed the template
    if find_repair_blockers(observation, state.health, sts.image):
        return False
    if crashed := _list_outdated_crashed_members(state):
        is_next = (
            members.can_update_in_any_order(sts)
            or crashed[0] is members.list_outdated_members(observation, sts)[-1]
        )
        return not (is_next and candidates.is_only_broken_member(state.health, crashed[0]))

    stopped = [member for member in observation.members if not members.is_serving(member)]
    is_blocked = any(member.pod is None or member.pod.terminating for member in stopped[1:])
    return is_blocked and sts.strategy == "OnDelete"


def check_preconditions(state: StepState) -> list[Reason]:
    """Return the reasons why the repair cannot start or continue."""
    sts = state.sts
    if sts.is_paused:
        message = f"Cannot repair the members that are down: updates of StatefulSet {sts.name} are paused."
        hint = "Run the ``pause`` playbook with ``pc_paused=false``. Then run this playbook again."
        return [Reason("paused", message, hint=hint)]
    return find_repair_blockers(state.observation, state.health, sts.image)


def _list_stopped_ordinals(observation: Observation) -> list[int]:
    return [
        member.ordinal
        for member in observation.members
        if member.pod is None or member.pod.terminating or has_crashed(member)
    ]


def format_plan_line(observation: Observation) -> str:
    """Return the line that explains a repair in a plan."""
    return (
        f"Members {_list_stopped_ordinals(observation)} are down, so they get the new pod template first. The"
        " other members are updated only after the cluster is healthy again."
    )


def put_stopped_members_first(plan: Mapping[str, t.Any], observation: Observation) -> dict[str, t.Any]:
    """Return a copy of a rolling update's plan that starts with the repair of the members that are down."""
    stopped_ordinals = _list_stopped_ordinals(observation)
    return {
        **plan,
        "members": sorted(plan["members"], key=lambda entry: entry["ordinal"] not in stopped_ordinals),
        "notes": [format_plan_line(observation), *plan["notes"]],
    }


def decide_next_repair_action(state: StepState, template_digest: str) -> Action:
    """Return the next action of the repair.

    One crashed member is not made to wait for another. A member may be unable to start without a quorum, and
    one that crashes for a different reason must not keep the others down.

    :param template_digest: the digest of the pod template that the members must get.
    """
    observation, sts = state.observation, state.sts
    if sts.template_hash != template_digest:
        message = (
            f"Another user or tool changed the pod template of StatefulSet {sts.name} during the repair."
        )
        return Hold.from_reasons(Reason("foreign_change", message))
    if blockers := check_preconditions(state):
        return steps.decide_wait_or_stop(state, *blockers)
    if sts.strategy != "OnDelete":
        return steps.build_statefulset_patch(
            state,
            "setting the update strategy to OnDelete, so that every deleted pod gets the new pod template",
            {},
            updateStrategy={"type": "OnDelete", "rollingUpdate": None},
        )
    if not sts.generation_observed:
        return steps.decide_wait_or_stop(state, *state.health.reasons)

    for member in _list_outdated_crashed_members(state):
        pod = state.find_pod(member.ordinal)
        if pod and member.pod and pod["metadata"]["uid"] == member.pod.uid:
            return Delete(f"{member.pod.name}  replacing the pod, because the member is already down", pod)
    if pod_creation := steps.plan_next_pod_creation(
        state, [member.ordinal for member in observation.members]
    ):
        return pod_creation
    if deletions := [reason for reason in state.health.reasons if reason.code == "pod_terminating"]:
        return steps.decide_wait_or_stop(state, *deletions)

    # The rolling update takes care of the pods that the repair has left alone.
    left_alone = [member.ordinal for member in members.list_outdated_members(observation, sts)]
    return steps.check_health_before_next_step(state, left_alone) or Done(
        "The failed members now run the new pod template, and are serving again."
    )
