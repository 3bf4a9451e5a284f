# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The first start of a cluster: when the next member may start. Pure.

A member that starts with an empty volume and reaches no peer bootstraps a cluster of its own. A readiness
probe cannot prevent that, so a new StatefulSet starts with one replica and grows as raft confirms each
member. An annotation holds the final number until the last member is a voter.

An earlier member can still crash while the next one starts. Two things cover that case:

- The StatefulSet shrinks again if the newest member has no data and no earlier member answers.
- On RobustMQ 0.4, the list of peers temporarily includes the member's own loopback address (the join guard).
  A new member then always reaches a peer. If that peer is the member itself, the join fails and the member
  exits and tries again. This works even if no playbook is running.
"""

from __future__ import annotations

import copy
import typing as t

from ..aliases import Object
from ..cluster import members
from ..cluster.model import GroupHealth, Health, Member, Observation, Reason
from ..cluster.names import BOOTSTRAP_ANNOTATION, get_bootstrap_replicas
from ..cluster.raft import has_quorum
from ..server import toml, versions
from ..server.profiles import Profile
from . import config
from .preserved_settings import ConfigFiles, parse_config

JOIN_GUARD_PEER_ID = (
    "999"  # the server tries its peers in the text order of their ids, so this one comes last
)
UNFINISHED_JOIN_CODES = ("voter_missing", "not_voter", "membership_changing")


class Scale(t.NamedTuple):
    """Give the StatefulSet this number of replicas."""

    replicas: int


class FinishJoin(t.NamedTuple):
    """Ask the leader to complete a join that a crash interrupted."""

    leader_pod: str
    member_id: int
    address: str
    reason: Reason


class FinishBootstrap(t.NamedTuple):
    """Remove the join guard and the annotation."""


class Wait(t.NamedTuple):
    """Observe again; ``blocked`` means that waiting will not help."""

    reason: Reason
    blocked: bool = False


Action: t.TypeAlias = Scale | FinishJoin | FinishBootstrap | Wait


def decide(observation: Observation, verdict: Health, target: int) -> Action:
    """Return the next step of a bootstrap to ``target`` members."""
    statefulset, started = observation.sts, observation.members
    if statefulset is None or not statefulset.generation_observed:
        return Wait(Reason("set_not_observed", "the controller has not yet observed the StatefulSet"))
    if not started:
        return Scale(1)

    *earlier, newest = started
    if earlier and not _has_raft_data(newest) and not any(member.raft for member in earlier):
        return Scale(len(earlier))

    if _cannot_repeat_join(earlier, newest):
        text = (
            f"the join of member {newest.ordinal} was interrupted. The leader cannot finish it without that"
            " member, which exits because the leader rejects a second join"
        )
        return Wait(Reason("join_blocked", text, newest.ordinal), blocked=True)

    if against := _find_first_problem(observation, verdict):
        return _find_unfinished_join(observation, verdict, against) or Wait(against)
    if len(started) >= target:
        return FinishBootstrap()

    leaders = {group.leader for group in verdict.groups}
    if len(leaders) > 1 and any(newest.id + 1 not in group.voters for group in verdict.groups):
        text = "different members lead the raft groups, so the server cannot add the next member"
        return Wait(Reason("join_blocked", text), blocked=True)
    return Scale(len(started) + 1)


def _has_raft_data(member: Member) -> bool:
    return any(view.voters for view in (member.raft or {}).values())


def _cannot_repeat_join(earlier: t.Sequence[Member], newest: Member) -> bool:
    """Detect a membership change that needs the newest member, which crashes before it receives any data."""
    if newest.pod is None or newest.pod.problem_code != "pod_crashing" or _has_raft_data(newest):
        return False
    ids = {member.id for member in earlier}
    views = (view for member in earlier for view in (member.raft or {}).values())
    return any(len(view.voters) > 1 and not has_quorum(view.voters, ids) for view in views)


def _find_first_problem(observation: Observation, verdict: Health) -> Reason | None:
    """Return why the started members are not all working voters; None if they are."""
    outdated = members.list_outdated_members(observation, observation.sts) if observation.sts else []
    for member in observation.members:
        if member.raft is None or not members.is_serving(member):
            own = (each for each in verdict.reasons if each.member == member.ordinal)
            return next(own, Reason("pod_not_ready", f"member {member.ordinal} is not Ready", member.ordinal))
        if member in outdated:
            text = f"member {member.ordinal} has an earlier pod template"
            return Reason("revisions_differ", text, member.ordinal)

    reasons = [each for each in verdict.reasons if each.code == "group_missing"]
    for group in verdict.groups:
        if not _needs_more_voters(observation.members, group):
            reasons += [each for each in group.reasons if each.code != "voter_unexpected"]
    return next(iter(reasons), None)


def _needs_more_voters(started: t.Sequence[Member], group: GroupHealth) -> bool:
    """Check whether the started members are voters of one group that has no majority without later members.

    RobustMQ 0.1 counts all configured members from the start, and so does a cluster on existing volumes.
    """
    ids = {member.id for member in started}
    views = [(member.raft or {}).get(group.name) for member in started]
    configurations = {view.voters if view else () for view in views}
    if len(configurations) != 1:
        return False
    (voters,) = configurations
    return ids <= frozenset().union(*voters) and not has_quorum(voters, ids)


def _find_unfinished_join(observation: Observation, verdict: Health, against: Reason) -> FinishJoin | None:
    """Detect a member that only some groups count as a voter: with data, it does not ask to join again."""
    newest = observation.members[-1]
    leaders = {group.leader for group in verdict.groups}
    leader = next((member for member in observation.members if {member.id} == leaders), None)
    incomplete = any(each.code in UNFINISHED_JOIN_CODES for group in verdict.groups for each in group.reasons)
    if leader is None or leader.pod is None or not incomplete or not _has_raft_data(newest):
        return None
    if any(each.code == "split_brain" for each in verdict.reasons):
        return None
    addresses = [view.nodes[newest.id] for view in (leader.raft or {}).values() if newest.id in view.nodes]
    return FinishJoin(leader.pod.name, newest.id, addresses[0], against) if addresses else None


def build_bootstrapping_statefulset(desired: Object, live: Object | None) -> Object:
    """Return the StatefulSet as it is written during the bootstrap: with the members started so far."""
    found = copy.deepcopy(desired)
    found["metadata"]["annotations"][BOOTSTRAP_ANNOTATION] = str(desired["spec"]["replicas"])
    found["spec"]["replicas"] = count_started_members(live)
    return found


def count_started_members(live: Object | None) -> int:
    """Return the number of replicas with which a bootstrap begins or continues."""
    return max(1, live["spec"].get("replicas", 1)) if live and get_bootstrap_replicas(live) else 1


def preview_after_bootstrap(obj: Object) -> Object:
    """Return a StatefulSet as it will be after its bootstrap; any other object is returned unchanged."""
    target = get_bootstrap_replicas(obj) if obj.get("kind") == "StatefulSet" else 0
    if not target:
        return obj
    found = copy.deepcopy(obj)
    del found["metadata"]["annotations"][BOOTSTRAP_ANNOTATION]
    found["spec"]["replicas"] = target
    return found


def supports_join_guard(profile: Profile, image: str) -> bool:
    """Check whether the server exits, rather than bootstraps, if the only peer it reaches has no data."""
    since, version = profile.join_guard_min_version, versions.parse_image_version(image)
    return since is not None and (version is None or version >= since)


def set_join_guard(profile: Profile, files: ConfigFiles, enabled: bool) -> ConfigFiles:
    """Return the files with or without the join guard. Files that an administrator wrote are not changed."""
    peers = {
        key: value
        for key, value in config.parse_peer_addresses(profile, {"data": files}).items()
        if key != JOIN_GUARD_PEER_ID
    }
    if not peers or toml.render(parse_config(profile, files)) != files[profile.config_file]:
        return files
    guard = {JOIN_GUARD_PEER_ID: f"127.0.0.1:{profile.grpc_port}"} if enabled else {}
    return config.replace_peer_addresses(profile, files, peers | guard)


def differs_only_by_join_guard(profile: Profile, live: Object, desired: Object) -> bool:
    """Check whether a ConfigMap differs from the desired one only because of the join guard."""
    files = live.get("data") or {}
    if desired["kind"] != "ConfigMap" or live.get("immutable"):
        return False
    differs = desired.get("immutable") or files != desired["data"]
    return bool(differs) and set_join_guard(profile, files, False) == desired["data"]
