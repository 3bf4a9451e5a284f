# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check the PVCs and PersistentVolumes that an earlier cluster left behind. Does no I/O.

A member that starts with an empty volume while other volumes still contain data would bootstrap a separate
cluster.
"""

from __future__ import annotations

import itertools
import typing as t
from collections.abc import Container, Iterable, Iterator, Mapping, Sequence

from ..base.aliases import Object
from ..base.errors import Refused
from ..cluster import names
from ..cluster.volumes import data_annotations
from ..cluster.volumes.model import parse_persistent_volume
from ..k8s.quantities import parse_quantity
from ..k8s.storage.volume_commands import format_unbind_pv_command
from .settings import ClusterSpec

START_OVER_HINT = "run the ``destroy`` playbook with ``pc_destroy_claims=true``, then the ``deploy`` playbook"
# These annotations show that a volume had a PVC before. A new volume that an administrator reserved for a PVC
# does not have them.
PREVIOUSLY_BOUND_ANNOTATIONS = {"pv.kubernetes.io/provisioned-by", "pv.kubernetes.io/bound-by-controller"}


class LeftoverVolume(t.NamedTuple):
    """A PersistentVolume whose PVC was deleted."""

    pv_name: str
    awaits_new_pvc: bool = False  # the volume will bind to a new PVC with the same name


def find_leftover_volumes(
    cluster: ClusterSpec,
    existing_pvc_names: Container[str],
    volumes: Iterable[Object],
    include_given_up: bool = False,
) -> dict[str, LeftoverVolume]:
    """Return the PersistentVolume that each deleted member PVC left behind, by PVC name.

    If a PVC left several volumes, one that will bind to a new PVC is preferred, and otherwise the newest. A
    volume is ignored if it is deleted together with its PVC, or if the ``destroy`` playbook marked it as no
    longer needed.

    :param include_given_up: also return the volumes with that mark, unless their member had left raft.
    """
    candidates = []
    for volume in volumes:
        meta = volume["metadata"]
        annotations = meta.get("annotations") or {}
        pv = parse_persistent_volume(volume)
        is_for_deleted_pvc = (
            pv.pvc_namespace == cluster.namespace
            and pv.pvc in cluster.pvcs
            and pv.pvc not in existing_pvc_names
        )
        awaits_new_pvc = not pv.pvc_uid
        is_retained = pv.reclaim_policy == "Retain" and (
            annotations.get(names.RETIRED_VOLUME_ANNOTATION) != pv.pvc_uid
            or (include_given_up and names.LEFT_RAFT_ANNOTATION not in annotations)
        )
        if (
            is_for_deleted_pvc
            and (PREVIOUSLY_BOUND_ANNOTATIONS & annotations.keys() if awaits_new_pvc else is_retained)
            and not pv.terminating
        ):
            candidates.append((awaits_new_pvc, meta.get("creationTimestamp", ""), meta["name"], pv.pvc))
    return {
        pvc_name: LeftoverVolume(name, awaits_new_pvc)
        for awaits_new_pvc, _created, name, pvc_name in sorted(candidates)
    }


def drop_replaced_volumes(volumes: Iterable[Object]) -> list[Object]:
    """Return the volumes without those that a restore or a recovery has replaced, whose data is outdated."""
    return [
        volume
        for volume in volumes
        if names.RETAINED_ANNOTATION not in (volume["metadata"].get("annotations") or {})
        or not parse_persistent_volume(volume).pvc_uid
    ]


def list_reusable_pvcs(
    cluster: ClusterSpec, pvcs: Mapping[str, Object], leftovers: Mapping[str, LeftoverVolume]
) -> list[Object]:
    """Return the member PVCs that a deployment would reuse.

    These are the existing PVCs, and a placeholder for each deleted PVC whose old PersistentVolume will bind
    to the recreated PVC.
    """
    reusable = []
    for name in cluster.pvcs:
        if name in pvcs:
            reusable.append(pvcs[name])
        elif name in leftovers and leftovers[name].awaits_new_pvc:
            reusable.append({"metadata": {"name": name}, "spec": {"volumeName": leftovers[name].pv_name}})
    return reusable


def check_leftover_storage(
    cluster: ClusterSpec, pvcs: Mapping[str, Object], leftovers: Mapping[str, LeftoverVolume]
) -> list[Refused]:
    """Return the reasons why members must not start on the existing PVCs and volumes.

    :param leftovers: the result of :func:`find_leftover_volumes`.
    """
    reusable = list_reusable_pvcs(cluster, pvcs, leftovers)
    if unusable := [*_check_terminating_pvcs(reusable), *_check_lost_pvcs(reusable)]:
        return unusable
    bound_names = [pvc["metadata"]["name"] for pvc in reusable if pvc["spec"].get("volumeName")]
    released = {name: volume.pv_name for name, volume in leftovers.items() if not volume.awaits_new_pvc}
    if released and (bound_names or 2 * len(released) > cluster.replicas):
        return [_build_released_volumes_error(released)]
    return list(_check_majority_has_data(cluster, reusable, bound_names))


def _check_terminating_pvcs(pvcs: Iterable[Object]) -> Iterator[Refused]:
    """Yield an error for each Terminating PVC, because the controller creates no pod for it."""
    for pvc in filter(names.is_terminating, pvcs):
        meta = pvc["metadata"]
        finalizers = meta.get("finalizers", ())
        text = f"PVC {meta['name']} is Terminating (finalizers: {', '.join(finalizers) or 'none'})"
        hint = "Wait until the PVC is gone, then run the playbook again."
        if names.has_guard_or_replacement_finalizer(finalizers):
            hint = (
                "To keep the data, run the ``recover`` playbook, which binds the PersistentVolume to a new"
                f" PVC. To start again without the data, {START_OVER_HINT}."
            )
        yield Refused("claim_terminating", f"{text}, so no member can start on it.", hint)


def _check_lost_pvcs(pvcs: Iterable[Object]) -> Iterator[Refused]:
    for pvc in pvcs:
        if pvc.get("status", {}).get("phase") == "Lost":
            volume = pvc["spec"].get("volumeName")
            text = f"PVC {pvc['metadata']['name']} is Lost: its PersistentVolume {volume} no longer exists."
            yield Refused(
                "claim_lost",
                text,
                "Restore a backup with the ``restore`` playbook. To start again without the data,"
                f" {START_OVER_HINT}.",
            )


def _build_released_volumes_error(volumes: Mapping[str, str]) -> Refused:
    listing = ", ".join(f"{volume} (PVC {pvc_name})" for pvc_name, volume in volumes.items())
    text = (
        "The PVCs of an earlier cluster with this name were deleted, but their PersistentVolumes still"
        f" exist: {listing}."
    )
    reuse_hint = (
        "To reuse the volumes, set ``pc_image`` to the image that wrote them, and run"
        " ``robustmq.placement_center.recover`` with the variables of this deployment. To do the same by"
        f" hand, run ``{format_unbind_pv_command(volumes.values())}`` and repeat the deployment."
    )
    return Refused(
        "volumes_left",
        f"{text} The new members would not use these PersistentVolumes and would start with empty volumes.",
        f"{reuse_hint} To start without the volumes, {START_OVER_HINT}. For that, use an account that is"
        " allowed to patch PersistentVolumes.",
    )


def _check_majority_has_data(
    cluster: ClusterSpec, reusable: Iterable[Object], bound_names: Sequence[str]
) -> Iterator[Refused]:
    """Yield an error unless the members that start first have data and form a majority.

    Members start in ordinal order. A member with an empty volume can join only if a majority is already
    running. Otherwise it bootstraps a separate cluster.
    """
    if not bound_names:
        return
    recorded_counts = [
        annotation.members
        for annotation in map(data_annotations.read_data_annotation, reusable)
        if annotation
    ]
    member_count = max(*recorded_counts, cluster.pvcs.index(bound_names[-1]) + 1, 1)
    leading_bound_count = len(list(itertools.takewhile(bound_names.__contains__, cluster.pvcs)))
    if 2 * leading_bound_count <= member_count:
        missing = [name for name in cluster.pvcs if name not in bound_names]
        text = (
            f"The cluster had {member_count} members. PVCs that still have data: {', '.join(bound_names)}."
            f" PVCs that are missing or unbound: {', '.join(missing)}."
        )
        hint = (
            "Bring the missing volumes back, or restore a backup with the ``restore`` playbook. To discard"
            f" the remaining data, {START_OVER_HINT}."
        )
        yield Refused(
            "claim_missing",
            f"{text} A member that starts with an empty volume would bootstrap a separate cluster.",
            hint,
        )


def iter_replica_count_change_errors(
    cluster: ClusterSpec,
    current_replicas: int,
    pvcs: Mapping[str, Object],
    leftovers: Mapping[str, LeftoverVolume],
) -> Iterator[Refused]:
    """Yield the reasons why a deployment cannot change the replica count of an existing StatefulSet."""
    if not current_replicas:
        yield from check_leftover_storage(cluster, pvcs, leftovers)
    text = (
        f"Cannot change the replicas of StatefulSet {cluster.name} from {current_replicas} to"
        f" {cluster.replicas} by deploying again."
    )
    hint = "To change the number of members, use the ``scale`` playbook, which adds or removes one at a time."
    if current_replicas:
        hint = f"Keep the current number with ``pc_replicas={current_replicas}``. {hint}"
    yield Refused("replicas_changed", text, hint)


def check_pvcs_match_template(
    cluster: ClusterSpec, desired_spec: Object, pvcs: Mapping[str, Object]
) -> Iterator[Refused]:
    """Yield an error for each existing PVC whose size or StorageClass differs from the template.

    The new StatefulSet reuses these PVCs. Some may have grown, for example through a volume autoscaler, so
    the sizes are accepted if the smallest one matches.
    """
    size = desired_spec["resources"]["requests"]["storage"]
    storage_class = desired_spec["storageClassName"]
    existing_specs = {name: pvcs[name]["spec"] for name in cluster.pvcs if name in pvcs}
    sizes = {name: spec["resources"]["requests"]["storage"] for name, spec in existing_specs.items()}
    smallest_size = min(sizes.values(), key=parse_quantity, default=size)

    for name, spec in existing_specs.items():
        current_class = spec.get("storageClassName")
        size_differs = parse_quantity(smallest_size) != parse_quantity(size) != parse_quantity(sizes[name])
        if size_differs or current_class != storage_class:
            text = f"PVC {name} already exists with size {sizes[name]} and StorageClass {current_class}."
            hint = (
                f"This deployment requests size {size} and StorageClass {storage_class}. To reuse the"
                f" existing PVC, request StorageClass {current_class} and size {smallest_size} instead"
                f" (``pc_storage_size={smallest_size}``). If you no longer need the PVC's data, you can"
                " delete the PVC."
            )
            yield Refused("claim_taken", text, hint)
