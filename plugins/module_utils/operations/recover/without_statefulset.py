# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Recovers a cluster whose StatefulSet was deleted, by preparing its volumes for a new deployment."""

from __future__ import annotations

import shlex
from collections.abc import Collection, Container, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace

from ...base.aliases import Object
from ...base.errors import Refused, raise_first, report_changed_on_error
from ...cluster import members, names
from ...cluster.volumes import data_annotations, shard_loss, used_together
from ...cluster.volumes.broker_pvc import filter_broker_pvcs
from ...cluster.volumes.kept import ClusterVolume
from ...engine.context import ModuleContext
from ...engine.operation import Operation, Plan
from ...engine.steps import PV_KIND, PVC_KIND
from ...engine.volumes.kept_reader import read_cluster_volumes
from ...k8s.option_validation import validate_size
from ...k8s.quantities import parse_quantity
from ...k8s.storage.volumes import get_claim_ref
from ...render import leftover_volumes, settings
from ...server import versions
from ...server.profiles import PROFILES, Profile
from ...server.shards import has_message_storage
from . import named_volumes, terminating
from .options import RecoverOptions
from .volume_switch import reserve_kept_volume


class VolumeReservation(Operation):
    """Reserves each volume whose PVC is gone or Terminating for a new PVC with the same name.

    The ``deploy`` playbook then creates those PVCs. The result's ``size`` is the size that they must not
    exceed; it is empty if a PVC still shows the size.
    """

    name = "recover"
    uses_lease = False  # the namespace may be gone or Terminating

    def __init__(self, ctx: ModuleContext, options: RecoverOptions, is_namespace_terminating: bool) -> None:
        super().__init__(ctx)
        self._options, self._is_namespace_terminating = options, is_namespace_terminating

    def plan(self) -> Plan:
        """Choose the members' volumes.

        :raises Refused: too few volumes are left, or it is unclear which volumes belong to the cluster.
        """
        ctx, options, is_namespace_terminating = self.ctx, self._options, self._is_namespace_terminating
        pvcs = {pvc["metadata"]["name"]: pvc for pvc in ctx.kube.list_objects(PVC_KIND, ctx.namespace).items}
        member_count = options.replicas or data_annotations.infer_member_count(ctx.name, None, pvcs.values())
        all_volumes = ctx.kube.list_objects(PV_KIND).items
        profile = _choose_profile(ctx, options, pvcs.values(), all_volumes)
        spec = settings.ClusterSpec(
            ctx.namespace, ctx.name, member_count or settings.DEFAULT_REPLICAS, "", profile
        )
        terminating_pvcs = [
            pvcs.pop(name)
            for name in spec.pvcs
            if name in pvcs and (is_namespace_terminating or names.is_terminating(pvcs[name]))
        ]
        if terminating_pvcs and not is_namespace_terminating:
            _raise_if_members_still_run(ctx)
        # The guard on the broker's PVC also blocks the namespace's deletion.
        broker_pvcs = filter_broker_pvcs(pvcs.values(), ctx.name) if is_namespace_terminating else []
        chosen = _read_named_volumes(ctx, options.volumes, spec, pvcs)
        volumes = select_candidates(
            spec, pvcs, _predict_volumes_after_deletion(all_volumes, terminating_pvcs), chosen
        )
        if terminating_pvcs and not options.replicas and pvcs.keys().isdisjoint(spec.pvcs):
            _raise_if_member_count_would_be_lost(spec)
        raise_first(list(_check_leftover_volumes_are_unambiguous(spec, pvcs, volumes, bool(member_count))))

        leftovers = leftover_volumes.find_leftover_volumes(spec, pvcs, volumes)
        reserved = {name: leftover._replace(awaits_new_pvc=True) for name, leftover in leftovers.items()}
        bound_pvc_names = {
            pvc["metadata"]["name"]
            for pvc in leftover_volumes.list_reusable_pvcs(spec, pvcs, reserved)
            if pvc["spec"].get("volumeName")
        }
        refusals = leftover_volumes.check_leftover_storage(spec, pvcs, reserved)
        if not bound_pvc_names:
            message = (
                f"Cannot recover cluster {ctx.namespace}/{ctx.name}: its StatefulSet and all its volumes are"
                " gone."
            )
            refusals = [Refused("no_survivor", message)]
        if refusals:
            raise_first(check_for_unused_volumes(spec, {*pvcs, *leftovers}, all_volumes) or refusals)

        raise_first(check_volumes_belong_together(spec, pvcs, reserved, all_volumes))

        to_reserve = {
            name: leftover.pv_name for name, leftover in leftovers.items() if not leftover.awaits_new_pvc
        }
        to_reserve |= {pvc: volume.name for pvc, volume in chosen.items() if volume.is_kept}
        size = _find_largest_pvc_size(
            options.size, volumes, {leftover.pv_name for leftover in leftovers.values()}
        )
        plan = ["the StatefulSet no longer exists, so it will be deployed again with the remaining volumes"]
        terminating_pvcs += broker_pvcs
        plan += _describe_deletions(ctx.namespace, terminating_pvcs, is_namespace_terminating)
        plan += [f"PVC {name} gets its PersistentVolume {volume} back" for name, volume in to_reserve.items()]
        plan += named_volumes.describe_unverified_volumes(chosen)
        lost_ordinals = tuple(
            profile.first_ordinal + index
            for index, name in enumerate(spec.pvcs)
            if name not in bound_pvc_names
        )
        if lost_ordinals and has_message_storage(profile):
            plan += shard_loss.format_message_loss_lines(
                shard_loss.MessageLoss(lost_ordinals, unknown=True), ctx.name
            )
        ctx.progress.log_changes([f"plan: {line}" for line in plan])

        self._terminating_pvcs, self._to_reserve = terminating_pvcs, to_reserve
        self.result = {"plan": plan, "size": size if pvcs.keys().isdisjoint(spec.pvcs) else ""}
        return Plan(bool(to_reserve or terminating_pvcs or is_namespace_terminating), {})

    def check(self) -> None:
        """In check mode, send the writes as dry runs."""
        if self.ctx.check_mode:
            self.act()

    def act(self) -> Object:
        """Let the deletions finish, and reserve the volumes."""
        ctx, pvcs = self.ctx, self._terminating_pvcs
        if pvcs:
            terminating.release_terminating_pvcs(ctx, pvcs)
        if (pvcs or self._is_namespace_terminating) and not ctx.check_mode:
            with report_changed_on_error(changed=bool(pvcs)):
                terminating.wait_for_deletions(ctx, pvcs)
        for pvc_name, volume_name in self._to_reserve.items():
            reserve_kept_volume(ctx, volume_name, pvc_name)
        return {**self.result, "changed": bool(self._to_reserve or pvcs)}


def _choose_profile(
    ctx: ModuleContext, options: RecoverOptions, pvcs: Iterable[Object], volumes: Iterable[Object]
) -> Profile:
    """Return the profile that the deployment will use, which determines the members' ordinals.

    :raises Refused: nothing names the server, and the volumes do not have the default profile's ordinals.
    """
    if options.is_profile_set:
        return ctx.profile
    own_pvcs = names.filter_cluster_pvcs(pvcs, ctx.name, None, ())
    recorded = [each.image for each in map(data_annotations.read_data_annotation, own_pvcs) if each]
    for image in filter(None, (options.image, *recorded)):
        if name := versions.detect_profile_from_image(image):
            return PROFILES[name]
    refs = [ref for ref in map(get_claim_ref, volumes) if ref.namespace == ctx.namespace]
    ordinals = {names.parse_pvc_ordinal(ref.name, ctx.name, names.DEFAULT_PVC_TEMPLATE) for ref in refs} - {
        None
    }
    if ordinals and ctx.profile.first_ordinal not in ordinals:
        hint = (
            "Repeat the recovery with the variables that you deployed the cluster with. The server version is"
            " taken from ``pc_image``, or from ``pc_profile`` if you set that."
        )
        raise Refused(
            "profile_unknown",
            f"Cannot tell which server version wrote the remaining volumes of cluster {ctx.name}.",
            hint,
        )
    return ctx.profile


def _read_named_volumes(
    ctx: ModuleContext, volume_names: Sequence[str], spec: settings.ClusterSpec, pvcs: Collection[str]
) -> dict[str, ClusterVolume]:
    if not volume_names:
        return {}
    volumes = read_cluster_volumes(ctx, None)
    chosen = named_volumes.select_named_volumes(volume_names, volumes, spec.pvcs)
    given_up = {pvc for pvc, volume in chosen.items() if pvc in spec.pvcs and _is_given_up(volume.raw)}
    if given_up and any(pvc not in given_up for pvc in spec.pvcs if pvc in pvcs or pvc in chosen):
        text = (
            "Cannot use pc_volumes: it would mix the data of two clusters. Some members would get volumes of"
            " a destroyed cluster, and the others would use volumes of a cluster that was deployed later."
        )
        raise Refused("bad_input", text, named_volumes.LIST_HINT)
    pvcs = {*pvcs, *(each.pvc for each in volumes.values() if not get_claim_ref(each.raw).uid)}
    if taken := [pvc for pvc, volume in chosen.items() if pvc in pvcs and volume.is_kept]:
        hint = (
            "Recover without ``pc_volumes`` first, which starts the cluster. Then repeat the recovery with"
            " ``pc_volumes`` to switch the members to the volumes that you named."
        )
        text = (
            f"Cannot use pc_volumes: PVC {taken[0]} already has a different volume from the one that you"
            " named. The playbook cannot switch a PVC to another volume while the StatefulSet is missing."
        )
        raise Refused("claim_taken", text, hint)
    return chosen


def select_candidates(
    spec: settings.ClusterSpec,
    pvcs: Mapping[str, Object],
    volumes: Sequence[Object],
    chosen: Mapping[str, ClusterVolume],
) -> list[Object]:
    """Return the volumes that the members may get, in the form that ``find_leftover_volumes`` accepts.

    These are the volumes that the user named, if any. The volumes that ``destroy`` gave up count only if
    nothing is left of a later cluster.
    """
    if chosen:
        return [_clear_given_up_mark(volume.raw) for volume in chosen.values()]
    current = leftover_volumes.drop_replaced_volumes(volumes)
    later = [each for each in current if not _is_given_up(each)]
    if pvcs.keys().isdisjoint(spec.pvcs) and not leftover_volumes.find_leftover_volumes(spec, pvcs, later):
        return list(map(_clear_given_up_mark, current))
    return current


def _is_given_up(volume: Object) -> bool:
    """Return whether ``destroy`` gave the volume up, even if a killed recovery has reserved it since."""
    uid = (volume["metadata"].get("annotations") or {}).get(names.RETIRED_VOLUME_ANNOTATION)
    return bool(uid) and get_claim_ref(volume).uid in (uid, "")


def _clear_given_up_mark(volume: Object) -> Object:
    annotations = dict(volume["metadata"].get("annotations") or {})
    if names.LEFT_RAFT_ANNOTATION not in annotations:
        annotations.pop(names.RETIRED_VOLUME_ANNOTATION, None)
    return {**volume, "metadata": {**volume["metadata"], "annotations": annotations}}


def _find_largest_pvc_size(requested: str | None, volumes: Iterable[Object], used: Container[str]) -> str:
    """Return the capacity of the smallest volume. Kubernetes would give a larger PVC a new, empty volume.

    :raises Refused: the user asks for a larger size.
    """
    sizes = [each["spec"]["capacity"]["storage"] for each in volumes if each["metadata"]["name"] in used]
    size = str(min(sizes, key=parse_quantity, default=""))
    if size and requested and parse_quantity(validate_size("size", requested)) > parse_quantity(size):
        hint = f"Set ``pc_storage_size={size}``. You can expand the volumes after the recovery."
        raise Refused(
            "claim_taken",
            f"New PVCs of {requested} would not bind to the remaining volumes, the smallest of which has"
            f" only {size}.",
            hint,
        )
    return size


def _raise_if_members_still_run(ctx: ModuleContext) -> None:
    pods = members.find_orphaned_pods(ctx.kube.list_objects("Pod", ctx.namespace).items, ctx.name)
    if pod_names := sorted(pod["metadata"]["name"] for pod in pods.values()):
        raise Refused(
            "claim_terminating",
            f"Cannot replace the Terminating PVCs while these pods still run: {', '.join(pod_names)}.",
            "When you can accept the downtime, delete the pods with ``robustmq.placement_center.destroy``,"
            " which keeps the volumes. Then repeat the recovery.",
        )


def _raise_if_member_count_would_be_lost(spec: settings.ClusterSpec) -> None:
    if spec.replicas != settings.DEFAULT_REPLICAS:
        raise Refused(
            "replicas_changed",
            "Cannot recover unless pc_replicas is set. Only the Terminating PVCs show that the cluster has"
            f" {spec.replicas} members, and Kubernetes deletes those PVCs during the recovery. If the"
            " recovery were interrupted, the next run would not know the number of members.",
            f"Set ``pc_replicas={spec.replicas}``.",
        )


def _predict_volumes_after_deletion(
    volumes: Iterable[Object], terminating_pvcs: Iterable[Object]
) -> list[Object]:
    """Return the volumes as they will be once those of the Terminating PVCs are set to ``Retain``.

    Older volumes of such a PVC are left out, because the PVC still shows which volume is the member's.
    """
    bound = [pvc["metadata"] for pvc in terminating_pvcs if pvc["spec"].get("volumeName")]
    uids = {(meta["namespace"], meta["name"]): meta["uid"] for meta in bound}
    predicted = []
    for volume in volumes:
        ref = get_claim_ref(volume)
        if (ref.namespace, ref.name) not in uids:
            predicted.append(volume)
        elif uids[ref.namespace, ref.name] == ref.uid:
            predicted.append(
                {**volume, "spec": {**volume["spec"], "persistentVolumeReclaimPolicy": "Retain"}}
            )
    return predicted


def _describe_deletions(
    namespace: str, terminating_pvcs: Sequence[Object], is_namespace_terminating: bool
) -> list[str]:
    lines = [
        f"PVC {pvc['metadata']['name']} is Terminating: its volume is retained, and Kubernetes is then"
        " allowed to finish deleting the PVC"
        for pvc in terminating_pvcs
    ]
    if is_namespace_terminating:
        lines.append(f"namespace {namespace} is Terminating, so it is created again once it is gone")
    annotations = filter(None, map(data_annotations.read_data_annotation, terminating_pvcs))
    lines += [
        f"the deployment needs the image that wrote the volumes: pc_image={shlex.quote(image)}"
        for image in sorted({annotation.image for annotation in annotations})
    ]
    return lines


def check_volumes_belong_together(
    spec: settings.ClusterSpec,
    pvcs: Mapping[str, Object],
    reserved: Mapping[str, leftover_volumes.LeftoverVolume],
    volumes: Sequence[Object],
) -> list[Refused]:
    """Return an error if the members would start on volumes of different clusters, named or not."""
    chosen = {
        pvc["metadata"]["name"]: pvc["spec"]["volumeName"]
        for pvc in leftover_volumes.list_reusable_pvcs(spec, pvcs, reserved)
        if pvc["spec"].get("volumeName")
    }
    own_volumes = [each for each in volumes if get_claim_ref(each).namespace == spec.namespace]
    mixture = used_together.explain_mixture(chosen, own_volumes, spec.pvcs)
    hint = f"Name the volumes of one cluster in ``pc_volumes``. {named_volumes.LIST_HINT}"
    return (
        [Refused("volumes_left", f"Cannot recover cluster {spec.name}: {mixture}.", hint)] if mixture else []
    )


def check_for_unused_volumes(
    spec: settings.ClusterSpec, pvc_names_with_volume: Container[str], volumes: Sequence[Object]
) -> list[Refused]:
    """Return an error if volumes of deleted PVCs still exist that a recovery does not use by itself.

    Such a volume was given up by the ``destroy`` playbook, or is not recorded on the StatefulSet.
    """
    unused = leftover_volumes.find_leftover_volumes(
        spec, pvc_names_with_volume, volumes, include_given_up=True
    )
    released = {name: volume.pv_name for name, volume in sorted(unused.items()) if not volume.awaits_new_pvc}
    outdated = {each["metadata"]["name"] for each in volumes if _is_given_up(each)}
    is_mixture = len(released) < spec.replicas and not outdated.isdisjoint(released.values())
    if not released or is_mixture:
        return []
    listing = ", ".join(f"{volume} (PVC {name})" for name, volume in released.items())
    message = (
        f"These PersistentVolumes of cluster {spec.namespace}/{spec.name} still exist: {listing}. The"
        " recovery does not use them automatically, because it cannot tell whether they contain the members'"
        " latest data."
    )
    hint = (
        f"To use the volumes, run the ``recover`` playbook with ``pc_volumes={','.join(released.values())}``."
    )
    return [Refused("volumes_left", message, hint)]


def _check_leftover_volumes_are_unambiguous(
    spec: settings.ClusterSpec,
    pvc_names: Container[str],
    volumes: Sequence[Object],
    is_member_count_known: bool,
) -> Iterator[Refused]:
    """Yield an error if it is unclear which leftover volumes belong to the cluster.

    Without the StatefulSet, nothing records the members' last volumes or the number of members. That matters
    in two cases:

    - Several leftover volumes were bound to PVCs with the same name.
    - A leftover volume suggests that the cluster had more members than expected.
    """
    newest_by_pvc = leftover_volumes.find_leftover_volumes(spec, pvc_names, volumes)
    newest_volume_names = {leftover.pv_name for leftover in newest_by_pvc.values()}
    other_volumes = [volume for volume in volumes if volume["metadata"]["name"] not in newest_volume_names]
    search_spec = replace(spec, replicas=spec.replicas + (not is_member_count_known))

    for pvc_name, other in leftover_volumes.find_leftover_volumes(
        search_spec, pvc_names, other_volumes
    ).items():
        if pvc_name not in newest_by_pvc:
            yield Refused(
                "replicas_changed",
                f"Cannot determine how many members the cluster had: a PersistentVolume of the deleted PVC"
                f" {pvc_name} still exists, so there may have been more than {spec.replicas} members.",
                "Set ``pc_replicas`` to the number of members that the cluster had.",
            )
        elif not newest_by_pvc[pvc_name].awaits_new_pvc:
            message = (
                f"Cannot determine which volume has the data of PVC {pvc_name}. Two PersistentVolumes were"
                f" once bound to a PVC with that name: {other.pv_name} (older) and"
                f" {newest_by_pvc[pvc_name].pv_name} (newer)."
            )
            hint = (
                "Name one volume for each member. For the newest volumes, run the ``recover`` playbook with"
                f" ``pc_volumes={','.join(sorted(newest_volume_names))}``."
            )
            yield Refused("volumes_left", message, hint)
