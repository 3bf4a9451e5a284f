# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide when the next member may start during the first start of a cluster. Does no I/O.

A member that starts with an empty volume and reaches no peer bootstraps a cluster of its own. A readiness
probe cannot prevent that, so a new StatefulSet starts with one replica and grows as raft confirms each
member. An annotation stores the final number until the last member is a voter.

An earlier member can still crash while the next one starts. Two measures cover that case:

- The StatefulSet shrinks again if the newest member has no data and no earlier member answers.
- On RobustMQ 0.4, the list of peers temporarily includes the member's own loopback address. This entry is
  the split-brain guard, also called the join guard. A new member then always reaches a peer. If that peer is
  the member itself, the join fails and the member exits and tries again. This works even if no playbook is
  running.

A network plugin may also admit a new pod too late. The volume guard waits for that. A member without the
guard then bootstraps alone, and starts again on a new volume if no client has written to it.
"""

from __future__ import annotations

import copy
import typing as t
from collections.abc import Iterable, Sequence

from ....base.aliases import Object
from ....cluster import members
from ....cluster.model import GroupHealth, Health, Member, Observation, Pod, Pvc, Reason
from ....cluster.names import (
    BOOTSTRAP_ANNOTATION,
    JOIN_GUARD_PEER_ID,
    KEY_PREFIX,
    get_bootstrap_replica_count,
)
from ....engine.pods import empty_start
from ....k8s.objects import get_annotations
from ....render import config
from ....render.preserved_settings import ConfigFiles, parse_config
from ....server import toml, versions
from ....server.metrics import has_quorum
from ....server.profiles import Profile

UNFINISHED_JOIN_CODES = ("voter_missing", "not_voter", "membership_changing")
BOOTSTRAP_LOG_INDEXES = (0, 1)  # the entries of the first membership and of the first election
# During the bootstrap: the names of the PVCs that should contain an earlier cluster's data, with commas.
REUSED_PVCS_ANNOTATION = f"{KEY_PREFIX}reused-claims"


class Scale(t.NamedTuple):
    """Action: scale the StatefulSet to this number of replicas."""

    replicas: int


class FinishJoin(t.NamedTuple):
    """Action: ask the leader to complete a raft join that a crash interrupted."""

    leader_pod: str
    member_id: int
    address: str
    reason: Reason


class RestartEmpty(t.NamedTuple):
    """Action: delete the pod and the new volume of a member that has bootstrapped alone and has no data."""

    pod: Pod
    pvc: Pvc


class FinishBootstrap(t.NamedTuple):
    """Action: end the bootstrap by removing its temporary split-brain guard and StatefulSet annotation."""


class AwaitMembers(t.NamedTuple):
    """Action: observe the cluster again. ``blocked`` means that waiting will not help."""

    reason: Reason
    blocked: bool = False


Action: t.TypeAlias = (
    Scale | RestartEmpty | FinishJoin | FinishBootstrap | AwaitMembers | empty_start.PermitAction
)


def decide_next_action(
    observation: Observation, health: Health, target: int, may_restart: bool = True
) -> Action:
    """Return the next step of a bootstrap to ``target`` members.

    :param may_restart: False if ``RestartEmpty`` has not helped.
    """
    sts, started = observation.sts, observation.members
    if sts is None or not sts.generation_observed:
        return AwaitMembers(
            Reason("set_not_observed", "The StatefulSet controller has not processed the latest change yet.")
        )
    if not started:
        return Scale(1)

    *earlier, newest = started
    if earlier and not _has_raft_data(newest) and not any(member.raft for member in earlier):
        return Scale(len(earlier))

    # A member that has lost its data can still join, if the members before it are a majority.
    is_new = sts.pvc_name(newest.ordinal) not in sts.annotations.get(REUSED_PVCS_ANNOTATION, "").split(",")
    for member in started:
        may_start_empty = member is newest and (is_new or 2 * len(earlier) > target)
        if permit_action := empty_start.decide_permit(observation, member, may_start_empty):
            return permit_action
    if is_new and may_restart and (restart := _find_needless_cluster(earlier, newest)):
        return restart
    return _decide_next_join(observation, health, target)


def _decide_next_join(observation: Observation, health: Health, target: int) -> Action:
    started = observation.members
    *earlier, newest = started
    if _is_join_deadlocked(earlier, newest, observation.timestamp):
        text = (
            f"Member {newest.ordinal} was interrupted while joining the raft cluster, and the join is now"
            " deadlocked. The leader needs that member running to complete the join. But the member exits at"
            " every start, because the leader rejects its new join request."
        )
        return AwaitMembers(Reason("join_blocked", text, newest.ordinal), blocked=True)

    if problem := _find_first_health_problem(observation, health):
        return _find_unfinished_join(observation, health, problem) or AwaitMembers(problem)
    if len(started) >= target:
        return FinishBootstrap()

    leaders = {group.leader for group in health.groups}
    if len(leaders) > 1 and any(newest.id + 1 not in group.voters for group in health.groups):
        text = (
            "Cannot add the next member: the raft groups have different leaders, and RobustMQ adds a member"
            " only while one member leads all groups."
        )
        return AwaitMembers(Reason("join_blocked", text), blocked=True)
    return Scale(len(started) + 1)


def _has_raft_data(member: Member) -> bool:
    return any(view.voters for view in (member.raft or {}).values())


def _find_needless_cluster(earlier: Sequence[Member], newest: Member) -> RestartEmpty | None:
    """Return the action for a newest member that has formed a second cluster without any client's write."""
    own = (newest.raft or {}).values()
    others = [view for member in earlier for view in (member.raft or {}).values()]
    is_alone = bool(own) and all(
        set(view.nodes) == {newest.id} and view.last_log in BOOTSTRAP_LOG_INDEXES for view in own
    )
    is_unknown = bool(others) and not any(newest.id in view.nodes for view in others)
    if is_alone and is_unknown and newest.pod and newest.pvc and not newest.pod.terminating:
        return RestartEmpty(newest.pod, newest.pvc)
    return None


def _is_join_deadlocked(earlier: Sequence[Member], newest: Member, now: float) -> bool:
    """Return whether the newest member's interrupted raft join can never finish.

    That is the case if the earlier members need the newest member for a quorum, but the newest member keeps
    crashing before it receives any raft data.
    """
    if newest.pod is None or _has_raft_data(newest):
        return False
    if newest.pod.problem_code != "pod_crashing" and not members.is_between_crashes(newest, now):
        return False
    ids = {member.id for member in earlier}
    views = (view for member in earlier for view in (member.raft or {}).values())
    return any(len(view.voters) > 1 and not has_quorum(view.voters, ids) for view in views)


def _find_first_health_problem(observation: Observation, health: Health) -> Reason | None:
    """Return the first problem that keeps a started member from being a healthy raft voter.

    Return None if all started members are healthy voters.
    """
    outdated = members.list_outdated_members(observation, observation.sts) if observation.sts else []
    for member in observation.members:
        if member.raft is None or not members.is_serving(member):
            member_reasons = (reason for reason in health.reasons if reason.member == member.ordinal)
            return next(
                member_reasons,
                Reason("pod_not_ready", f"Member {member.ordinal} is not Ready.", member.ordinal),
            )
        if member in outdated:
            text = f"Member {member.ordinal} runs an outdated pod template."
            return Reason("revisions_differ", text, member.ordinal)

    reasons = [reason for reason in health.reasons if reason.code == "group_missing"]
    for group in health.groups:
        if not _needs_unstarted_members_for_quorum(observation.members, group):
            reasons += [reason for reason in group.reasons if reason.code != "voter_unexpected"]
    return next(iter(reasons), None)


def _needs_unstarted_members_for_quorum(started: Sequence[Member], group: GroupHealth) -> bool:
    """Return whether the raft group cannot reach a quorum until more members are started.

    This applies only if every started member is already a voter of the group. It happens on RobustMQ 0.1 and
    on reused volumes, where all configured members are voters from the beginning.
    """
    ids = {member.id for member in started}
    views = [(member.raft or {}).get(group.name) for member in started]
    configurations = {view.voters if view else () for view in views}
    if len(configurations) != 1:
        return False
    (voters,) = configurations
    return ids <= frozenset().union(*voters) and not has_quorum(voters, ids)


def _find_unfinished_join(observation: Observation, health: Health, problem: Reason) -> FinishJoin | None:
    """Return a FinishJoin action if the newest member has joined only some raft groups; otherwise None.

    The join must be repeated for such a member, because a member that already has data never asks to join
    again.
    """
    newest = observation.members[-1]
    leaders = {group.leader for group in health.groups}
    leader = next((member for member in observation.members if {member.id} == leaders), None)
    incomplete = any(
        reason.code in UNFINISHED_JOIN_CODES for group in health.groups for reason in group.reasons
    )
    if leader is None or leader.pod is None or not incomplete or not _has_raft_data(newest):
        return None
    if any(reason.code == "split_brain" for reason in health.reasons):
        return None
    addresses = [view.nodes[newest.id] for view in (leader.raft or {}).values() if newest.id in view.nodes]
    return FinishJoin(leader.pod.name, newest.id, addresses[0], problem) if addresses else None


def build_bootstrapping_statefulset(
    desired: Object, current: Object | None, pvcs_with_data: Iterable[str] = ()
) -> Object:
    """Return the StatefulSet to write during the bootstrap, scaled to the members started so far."""
    statefulset = copy.deepcopy(desired)
    recorded = get_annotations(current).get(REUSED_PVCS_ANNOTATION) if current else None
    if reused := recorded or ",".join(pvcs_with_data):
        statefulset["metadata"]["annotations"][REUSED_PVCS_ANNOTATION] = reused
    statefulset["metadata"]["annotations"][BOOTSTRAP_ANNOTATION] = str(desired["spec"]["replicas"])
    statefulset["spec"]["replicas"] = get_replicas_to_resume_with(current)
    return statefulset


def get_replicas_to_resume_with(current: Object | None) -> int:
    """Return the StatefulSet's replica count if a bootstrap is in progress, or 1 for a new bootstrap."""
    return (
        max(1, current["spec"].get("replicas", 1)) if current and get_bootstrap_replica_count(current) else 1
    )


def predict_object_after_bootstrap(obj: Object) -> Object:
    """Return a StatefulSet as it will be after its bootstrap; any other object is returned unchanged."""
    target = get_bootstrap_replica_count(obj) if obj.get("kind") == "StatefulSet" else 0
    if not target:
        return obj
    preview = copy.deepcopy(obj)
    del preview["metadata"]["annotations"][BOOTSTRAP_ANNOTATION]
    preview["metadata"]["annotations"].pop(REUSED_PVCS_ANNOTATION, None)
    preview["spec"]["replicas"] = target
    return preview


def supports_split_brain_guard(profile: Profile, image: str) -> bool:
    """Return whether this server version supports the split-brain guard.

    The guard lists a new member's own loopback address as a peer. If a supporting server reaches only that
    peer, it exits instead of bootstrapping a separate cluster.
    """
    min_version, version = profile.join_guard_min_version, versions.parse_image_version(image)
    return min_version is not None and (version is None or version >= min_version)


def set_split_brain_guard(profile: Profile, files: ConfigFiles, enabled: bool) -> ConfigFiles:
    """Return the configuration files with the split-brain guard added or removed.

    The guard is an extra peer entry with the loopback address. It stops a new member from bootstrapping a
    separate cluster. Files that this collection did not render are returned unchanged.
    """
    peers = {
        key: value
        for key, value in config.parse_peer_addresses(profile, {"data": files}).items()
        if key != JOIN_GUARD_PEER_ID
    }
    if not peers or toml.render(parse_config(profile, files)) != files[profile.config_file]:
        return files
    guard = {JOIN_GUARD_PEER_ID: f"127.0.0.1:{profile.grpc_port}"} if enabled else {}
    return config.replace_peer_addresses(profile, files, peers | guard)


def differs_only_by_split_brain_guard(profile: Profile, current: Object, desired: Object) -> bool:
    """Return whether a ConfigMap differs from the desired one only because of the split-brain guard.

    The guard is a temporary peer entry that is added to the configuration during the bootstrap.
    """
    files = current.get("data") or {}
    if desired["kind"] != "ConfigMap" or current.get("immutable"):
        return False
    differs = desired.get("immutable") or files != desired["data"]
    return bool(differs) and set_split_brain_guard(profile, files, False) == desired["data"]
