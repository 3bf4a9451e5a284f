# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides how a backup treats members that run different revisions, as they do while a canary waits. Pure.

A restored cluster has one pod template. The backup stores the template that its copied member ran.
"""

from __future__ import annotations

import typing as t
from collections.abc import Iterator, Mapping, Sequence

from ...base.aliases import Object
from ...base.errors import Refused
from ...cluster import history, members, views
from ...cluster.image_facts import ImageFacts
from ...cluster.model import Member, Observation, StatefulSetView
from ...cluster.names import ROLLBACK_ANNOTATION
from ...render.admin_credentials import keep_current_credentials
from ...server.profiles import Profile

COLD_COPY_HINT = (
    "Back up again when the update has ended. If the storage has snapshots, set ``pc_backup_source`` to"
    " snapshot, which stops no member."
)


class SavedRevision(t.NamedTuple):
    """The revision that a backup restores to."""

    name: str
    statefulset: Object  # with the revision's pod template
    ordinal: int  # of a member that runs the revision


def _get_revisions(observation: Observation) -> dict[int, str]:
    return {member.ordinal: member.pod.revision for member in observation.members if member.pod}


def list_canary_ordinals(observation: Observation) -> list[int]:
    """Return the members that run a revision which the user may still reject.

    A backup of another member is better, because it is also restorable after a rollback.
    """
    sts, revisions = observation.sts, _get_revisions(observation)
    if sts is None or len(set(revisions.values())) < 2:
        return []
    is_rollback = ROLLBACK_ANNOTATION in sts.annotations
    return [each for each, name in revisions.items() if (name == sts.update_revision) != is_rollback]


def check_update_is_at_rest(observation: Observation) -> Iterator[Refused]:
    """Yield a failed precondition if no member runs the newest revision, or Kubernetes is rolling it out."""
    sts, revisions = observation.sts, _get_revisions(observation)
    if sts is None or not (outdated := members.format_ordinals_on_old_revisions(observation, sts)):
        return
    is_rolling = any(
        name != sts.update_revision and members.is_at_or_above_partition(ordinal, sts)
        for ordinal, name in revisions.items()
    )
    if is_rolling or sts.update_revision not in revisions.values():
        text = (
            f"Cannot back up during a rolling update: member(s) {outdated} do not run the"
            " StatefulSet's newest revision yet."
        )
        yield Refused("revisions_differ", text)


def needs_partition_to_return(member: Member, sts: StatefulSetView) -> bool:
    """Return whether the strategy OnDelete would give this outdated member's next pod the newest revision."""
    return (
        sts.strategy == "OnDelete" and member.pod is not None and member.pod.revision != sts.update_revision
    )


def check_member_returns_unchanged(member: Member, observation: Observation) -> Iterator[Refused]:
    """Yield a failed precondition if a member would start on another revision after its cold copy."""
    sts, others = observation.sts, _get_revisions(observation)
    revision = others.pop(member.ordinal, None)
    if sts is None or revision is None:
        return
    if needs_partition_to_return(member, sts):
        next_revision = sts.current_revision
    else:
        next_revision = members.predict_pod_revision(member.ordinal, sts)
    # Kubernetes ends the update as soon as all remaining pods have the newest revision.
    if set(others.values()) <= {sts.update_revision}:
        next_revision = sts.update_revision
    if next_revision != revision:
        text = (
            f"Cannot stop member {member.ordinal} for a cold copy during this rolling update: the member runs"
            f" revision {revision}, and would start again with revision {next_revision}."
        )
        yield Refused("revisions_differ", text, COLD_COPY_HINT)


def choose_saved_revision(
    statefulset: Object, templates: Mapping[str, Object], profile: Profile, copied: Sequence[Member]
) -> SavedRevision:
    """Return the main copy's revision, or the newest one if only its image can read all copies.

    :param templates: the pod templates by revision name.
    :param copied: the members whose volumes were copied, beginning with the main copy.
    :raises Refused: the pod template of a copied member is unknown.
    """
    newest = statefulset.get("status", {}).get("updateRevision", "")
    ordinals: dict[str, int] = {}
    for member in copied:
        if member.pod:
            ordinals.setdefault(member.pod.revision, member.ordinal)
    if ordinals.keys() <= {newest}:
        return SavedRevision(newest, _end_update(statefulset), copied[0].ordinal)

    own_template = statefulset["spec"]["template"]
    templates = {**templates, newest: own_template}
    for name in ordinals.keys() - templates.keys():
        text = f"Cannot back up member {ordinals[name]}: its ControllerRevision {name} no longer exists."
        raise Refused("revisions_differ", text)

    facts = ImageFacts.from_statefulset(profile, statefulset)
    images = {name: profile.find_container(templates[name]["spec"])["image"] for name in ordinals}
    name = next(iter(ordinals))
    # The update has checked that the newest image can read the data of every member.
    if newest in ordinals and facts.check_image_can_read_data(images[newest], images[name]):
        name = newest
    template = keep_current_credentials(profile, templates[name], own_template)
    saved = {**statefulset, "spec": {**statefulset["spec"], "template": template}}
    return SavedRevision(name, _end_update(saved), ordinals[name])


def match_config_to_revision(
    objects: list[Object], revision: SavedRevision, profile: Profile
) -> list[Object]:
    """Return a backup's objects, with the saved revision's configuration in ConfigMap ``NAME-config``.

    An upgrade writes its new configuration there before any member restarts.
    """
    sts = views.parse_statefulset(revision.statefulset, profile)
    config_maps = {obj["metadata"]["name"]: obj for obj in objects if obj["kind"] == "ConfigMap"}
    mounted, newest = config_maps.get(sts.config_map), config_maps.get(f"{sts.name}-config")
    if revision.name == sts.update_revision or mounted is None:
        return objects
    return [{**obj, "data": mounted.get("data", {})} if obj is newest else obj for obj in objects]


def _end_update(statefulset: Object) -> Object:
    """Return the StatefulSet without the update strategy that an unfinished update has set."""
    if not history.has_unfinished_rollout(statefulset):
        return statefulset
    strategy = {"type": "RollingUpdate", "rollingUpdate": {"partition": 0}}
    return {**statefulset, "spec": {**statefulset["spec"], "updateStrategy": strategy}}
