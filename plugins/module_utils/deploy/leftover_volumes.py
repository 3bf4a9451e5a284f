# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a cluster has left whose members are gone: claims, and volumes whose claims are gone too. Who starts
empty beside the data of others founds a cluster of its own. Pure.
"""

from __future__ import annotations

import itertools
import typing as t

from ..aliases import Object
from ..cluster import names
from ..errors import Refused
from ..k8s.quantities import parse_quantity
from ..k8s.volume_commands import format_unbind_pv_command
from ..volumes import data_annotations
from ..volumes.model import parse_persistent_volume
from .settings import ClusterSpec

START_OVER_HINT = "``destroy`` with ``pc_destroy_claims: true``, then ``deploy``"
# Annotations of a volume that had a claim before; an administrator's new one may wait for a claim as well.
PREVIOUSLY_BOUND_ANNOTATIONS = {"pv.kubernetes.io/provisioned-by", "pv.kubernetes.io/bound-by-controller"}


class LeftoverVolume(t.NamedTuple):
    """A volume whose claim is gone."""

    pv_name: str
    awaits_new_pvc: bool = False  # for a new claim of that name


def find_leftover_volumes(
    where: ClusterSpec, claims: t.Container[str], volumes: t.Iterable[Object]
) -> dict[str, LeftoverVolume]:
    """Member's claim that is gone -> the volume that a new one gets, else the newest that it has left. One
    that was given up, or goes with its claim, is none.
    """
    found = []
    for volume in volumes:
        meta = volume["metadata"]
        notes = meta.get("annotations") or {}
        seen = parse_persistent_volume(volume)
        ours = seen.pvc_namespace == where.namespace and seen.pvc in where.pvcs and seen.pvc not in claims
        waits = not seen.pvc_uid
        stays = seen.reclaim_policy == "Retain" and notes.get(names.RETIRED_VOLUME_ANNOTATION) != seen.pvc_uid
        if (
            ours
            and (PREVIOUSLY_BOUND_ANNOTATIONS & notes.keys() if waits else stays)
            and not seen.terminating
        ):
            found.append((waits, meta.get("creationTimestamp", ""), meta["name"], seen.pvc))
    return {claim: LeftoverVolume(name, waits) for waits, _created, name, claim in sorted(found)}


def list_reusable_pvcs(
    where: ClusterSpec, claims: t.Mapping[str, Object], gone: t.Mapping[str, LeftoverVolume]
) -> list[Object]:
    """The members' claims that are there, and those that will find a volume which waits for them."""
    found = []
    for name in where.pvcs:
        if name in claims:
            found.append(claims[name])
        elif name in gone and gone[name].awaits_new_pvc:
            found.append({"metadata": {"name": name}, "spec": {"volumeName": gone[name].pv_name}})
    return found


def check_leftover_storage(
    where: ClusterSpec, claims: t.Mapping[str, Object], gone: t.Mapping[str, LeftoverVolume]
) -> list[Refused]:
    """Why members may not start on what is there.

    :param gone: what ``left`` tells.
    """
    found = list_reusable_pvcs(where, claims, gone)
    if unusable := [*_check_terminating_pvcs(found), *_check_lost_pvcs(found)]:
        return unusable
    full = [each["metadata"]["name"] for each in found if each["spec"].get("volumeName")]
    released = {claim: each.pv_name for claim, each in gone.items() if not each.awaits_new_pvc}
    if released and (full or 2 * len(released) > where.replicas):
        return [_build_released_volumes_error(released)]
    return list(_check_majority_has_data(where, found, full))


def _check_terminating_pvcs(claims: t.Iterable[Object]) -> t.Iterator[Refused]:
    """The controller makes no pod on such a claim."""
    for claim in filter(names.is_pvc_terminating, claims):
        meta = claim["metadata"]
        kept = meta.get("finalizers", ())
        text = f"claim {meta['name']} is being deleted, and kept by {', '.join(kept) or 'nobody'}"
        hint = "wait until it is gone, then run again"
        if names.has_collection_finalizer(kept):
            hint = f"``restore`` a backup, which takes its place; or begin anew: {START_OVER_HINT}"
        yield Refused("claim_terminating", f"{text}: no member starts on it", hint)


def _check_lost_pvcs(claims: t.Iterable[Object]) -> t.Iterator[Refused]:
    for claim in claims:
        if claim.get("status", {}).get("phase") == "Lost":
            volume = claim["spec"].get("volumeName")
            text = f"claim {claim['metadata']['name']} is Lost: its volume {volume} is gone"
            yield Refused("claim_lost", text, f"``restore`` a backup; or begin anew: {START_OVER_HINT}")


def _build_released_volumes_error(volumes: t.Mapping[str, str]) -> Refused:
    told = ", ".join(f"{claim} had {volume}" for claim, volume in volumes.items())
    text = f"claims of a cluster of this name are gone, and their volumes are kept: {told}"
    back = f"to go on with them: ``{format_unbind_pv_command(volumes.values())}``, and name their image (``pc_image``)"
    return Refused(
        "volumes_left",
        f"{text}; members would start empty beside them",
        f"{back}; to begin without them: {START_OVER_HINT}, by an account that may patch volumes",
    )


def _check_majority_has_data(
    where: ClusterSpec, found: t.Iterable[Object], full: t.Sequence[str]
) -> t.Iterator[Refused]:
    """Members start in order. Who starts empty joins a majority that has its data, and waits for none."""
    if not full:
        return
    noted = [note.members for note in map(data_annotations.read_data_annotation, found) if note]
    had = max(*noted, where.pvcs.index(full[-1]) + 1, 1)
    first = len(list(itertools.takewhile(full.__contains__, where.pvcs)))
    if 2 * first <= had:
        gone = [name for name in where.pvcs if name not in full]
        text = f"of a cluster of {had} members {', '.join(full)} are left, and {', '.join(gone)} are gone"
        hint = (
            f"bring their volumes back, or ``restore`` a backup; or give up what is left: {START_OVER_HINT}"
        )
        yield Refused("claim_missing", f"{text}: who starts empty would found a cluster of its own", hint)


def list_replica_change_refusals(
    where: ClusterSpec, replicas: int, claims: t.Mapping[str, Object], gone: t.Mapping[str, LeftoverVolume]
) -> t.Iterator[Refused]:
    """Why a set that has another number of members keeps it."""
    if not replicas:
        yield from check_leftover_storage(where, claims, gone)
    text = f"the set has {replicas} replicas, wanted are {where.replicas}"
    hint = "members join and leave raft one by one, by the playbook scale"
    if replicas:
        hint = f"name the number that it has, ``pc_replicas={replicas}``: {hint}"
    yield Refused("replicas_changed", text, hint)


def check_pvcs_match_template(
    where: ClusterSpec, wanted: Object, claims: t.Mapping[str, Object]
) -> t.Iterator[Refused]:
    """A claim that is left from before is met again, so it must be one that the set would make. Some may have
    grown since, as by an autoscaler of volumes: the smallest tells.
    """
    size = wanted["resources"]["requests"]["storage"]
    storage_class = wanted["storageClassName"]
    there = {name: claims[name]["spec"] for name in where.pvcs if name in claims}
    sizes = {name: spec["resources"]["requests"]["storage"] for name, spec in there.items()}
    least = min(sizes.values(), key=parse_quantity, default=size)

    for name, spec in there.items():
        has_class = spec.get("storageClassName")
        another_size = parse_quantity(least) != parse_quantity(size) != parse_quantity(sizes[name])
        if another_size or has_class != storage_class:
            text = f"claim {name} exists with {sizes[name]} of class {has_class}"
            hint = (
                f"wanted are {size} of class {storage_class}: name {least} of class {has_class}"
                f" (``pc_storage_size={least}``), or move that claim away"
            )
            yield Refused("claim_taken", text, hint)
