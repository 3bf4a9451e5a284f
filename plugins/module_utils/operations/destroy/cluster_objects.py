# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find and delete the Kubernetes objects of a cluster.

Objects are identified by name, or by label and name together, but never by label alone.
"""

from __future__ import annotations

import contextlib
import functools
import re
import typing as t
from collections.abc import Callable, Container, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace

from ...base.aliases import Object
from ...base.errors import (
    Conflict,
    PcError,
    Refused,
    TimedOut,
    call_or_return_failure,
    raise_first,
    retry_on_conflict,
)
from ...base.run_guard import sleep
from ...base.wait import Clock, Waiter, describe_wait, wait_until_stable
from ...cluster import members, names
from ...cluster.broker import broker_names
from ...cluster.health.policy_reader import find_monitoring_policy
from ...cluster.names import DEFAULT_PVC_TEMPLATE
from ...cluster.volumes import data_annotations, used_together
from ...engine.context import ModuleContext
from ...engine.volumes import reclaim_policy
from ...engine.volumes.pvc_writes import delete_pvc, set_pvc_retention_to_retain, write_data_annotations
from ...k8s.client import Kube
from ...k8s.objects import get_owner_uids
from ...k8s.rbac import table
from ...k8s.selectors import has_non_matching_pod_selector
from ...k8s.storage.snapshots import VolumeSnapshotClient
from ...k8s.storage.volume_commands import format_retain_pv_command
from ...k8s.storage.volumes import ClaimRef, get_claim_ref, make_claim_ref_matcher, patch_pv_after_owner_check
from ...records.annotations import DataAnnotation, PvcBinding
from ...records.journal import get_backup_id_of_unfinished_restore
from ...records.names import get_restore_journal_config_map_name, list_possible_broker_names
from ...render import active_config, member_dns, preserved_settings
from ...server.profiles import PROFILES, detect_profile_from_container, find_server_container
from ..protect import protection
from .own_secrets import select_own_secrets

KINDS_DELETED_LAST = ("NetworkPolicy", protection.POLICY_KIND, protection.BINDING_KIND)
PVC_POLL_SECONDS = 0.3  # interval between checks while waiting for PVCs to be deleted


@dataclass(frozen=True)
class ClusterResources:
    """The cluster's objects in deletion order, its PVCs, and the UIDs of its pods."""

    objects: list[Object]
    pvcs: list[Object]
    pod_uids: frozenset[str]
    pvc_template_names: frozenset[str]  # the volumeClaimTemplate names that prefix the PVC names
    kept_secrets: tuple[Object, ...] = ()  # were created for the cluster, and outlive the StatefulSet
    # PVC name -> the server that has written to the PVC
    data_annotations: Mapping[str, DataAnnotation] = field(default_factory=dict)
    temporary_copies: tuple[Object, ...] = ()  # left behind by a member replacement; in deletion order
    unrelated_objects: tuple[str, ...] = ()  # have the cluster's name but select other pods; not deleted


def find_cluster_resources(kube: Kube, namespace: str, name: str) -> ClusterResources:
    """Read all objects that belong to the cluster."""
    objects = _read_objects_by_name(kube, namespace, name)
    objects += _list_config_maps(kube, namespace, name) + protection.find_policy_and_binding_if_permitted(
        kube, namespace, name
    )
    objects += find_monitoring_policy(kube, namespace, name)
    secrets = _list_admin_secrets(kube, namespace, name)
    objects += [obj for obj in secrets if names.is_per_revision_secret_or_config_map(obj, name)]

    restore_journal = kube.get("ConfigMap", get_restore_journal_config_map_name(name), namespace)
    # Keep the journal of an unfinished restore: it is the only record of the previous volumes.
    if restore_journal and not get_backup_id_of_unfinished_restore(restore_journal):
        objects.append({**restore_journal, "kind": "ConfigMap"})

    all_pods = kube.list_objects("Pod", namespace).items
    statefulset = next((obj for obj in objects if obj["kind"] == "StatefulSet"), None)
    if statefulset:
        uid = statefulset["metadata"]["uid"]
        pods = [pod for pod in all_pods if uid in get_owner_uids(pod)]
    else:  # the StatefulSet was deleted without its pods
        pods = list(members.find_orphaned_pods(all_pods, name).values())
        objects += [{**pod, "kind": "Pod"} for pod in pods]
    pod_uids = frozenset(pod["metadata"]["uid"] for pod in pods)

    all_pvcs = kube.list_objects("PersistentVolumeClaim", namespace).items
    pvcs = names.filter_cluster_pvcs(all_pvcs, name, statefulset, all_pods)
    template_names = {DEFAULT_PVC_TEMPLATE}
    for pvc in pvcs:
        template, _ordinal = names.split_pvc_name(pvc["metadata"]["name"], name)
        template_names.add(template)
    annotations = data_annotations.build_pvc_annotations_from_pods(
        pods, pvcs, PROFILES[names.DEFAULT_PROFILE], statefulset
    )
    if statefulset and names.get_bootstrap_replica_count(
        statefulset
    ):  # the cluster never had all of its members
        annotations = {name: replace(annotation, members=0) for name, annotation in annotations.items()}

    kept_secrets = tuple(select_own_secrets(kube.list_objects("Secret", namespace).items, name))
    temporary_copies = tuple(_iter_leftover_volume_copy_objects(kube, namespace, name))

    pod_or_template = (statefulset["spec"].get("template") if statefulset else next(iter(pods), None)) or {}
    labels = (pod_or_template.get("metadata") or {}).get("labels") or {"app": "robustmq", "component": name}
    labels = {**labels, names.COPY_OF_LABEL: name}  # the label of the pods that run on a volume copy
    unrelated = [obj for obj in objects if has_non_matching_pod_selector(obj, labels)]
    objects = [obj for obj in objects if obj not in unrelated]
    objects += member_dns.read_own_services(kube, namespace, name)
    unrelated_descriptions = tuple(
        f"{obj['kind']} {obj['metadata']['name']} (it selects other pods)" for obj in unrelated
    )
    return ClusterResources(
        objects,
        pvcs,
        pod_uids,
        frozenset(template_names),
        kept_secrets,
        annotations,
        temporary_copies,
        unrelated_descriptions,
    )


def _read_objects_by_name(kube: Kube, namespace: str, name: str) -> list[Object]:
    """Return the cluster's objects that have a fixed name, if they exist."""
    kinds_and_names = [
        ("StatefulSet", name),
        ("NetworkPolicy", name),
        ("NetworkPolicy", names.get_network_policy_name_for_copies(name)),
        ("PodDisruptionBudget", name),
        ("Service", name),
        ("Service", f"{name}-headless"),
    ]
    objects = []
    for kind, object_name in kinds_and_names:
        obj = kube.get(kind, object_name, namespace)
        if obj:
            objects.append({**obj, "kind": kind})
    return objects


def _list_config_maps(kube: Kube, namespace: str, name: str) -> list[Object]:
    """Return the cluster's configuration ConfigMap and its immutable copies.

    The list also includes the ConfigMap that stores the StatefulSet's definition while the ``expand``
    playbook recreates the StatefulSet.
    """
    name_pattern = re.compile(re.escape(name) + r"-(config(-[0-9a-f]{10})?|recreate)")
    labelled = kube.list_objects("ConfigMap", namespace, f"app=robustmq,component={name}").items
    return [config_map for config_map in labelled if name_pattern.fullmatch(config_map["metadata"]["name"])]


def _iter_leftover_volume_copy_objects(kube: Kube, namespace: str, name: str) -> Iterator[Object]:
    """Yield the pods, PVCs and snapshots that an interrupted member replacement used to copy a volume."""
    for kind in names.SEED_KINDS:
        for obj in kube.list_objects(kind, namespace, f"{names.SEED_LABEL}={name}").items:
            if names.is_volume_clone_object(obj, name):
                yield {**obj, "kind": kind}


def _list_admin_secrets(kube: Kube, namespace: str, name: str) -> list[Object]:
    """Return the Secrets with the cluster's labels: the administrator Secret and its immutable copies."""
    return kube.list_objects("Secret", namespace, f"app=robustmq,component={name}").items


def find_retained_volumes(
    kube: Kube, namespace: str, name: str, template_names: Container[str]
) -> dict[str, str]:
    """Return PV name -> PVC name for the cluster's PersistentVolumes with the reclaim policy Retain.

    The result is empty if this account cannot list PersistentVolumes.

    :param template_names: the volumeClaimTemplate names that prefix the cluster's PVC names.
    """
    return _filter_member_volumes(
        kube.list_objects("PersistentVolume").items, namespace, name, template_names
    )


def _filter_member_volumes(
    volumes: list[Object], namespace: str, name: str, template_names: Container[str]
) -> dict[str, str]:
    return filter_retained_volumes(
        volumes, namespace, lambda pvc_name: names.split_pvc_name(pvc_name, name)[0] in template_names
    )


def _filter_broker_volumes(
    volumes: list[Object], namespace: str, name: str, broker_pvcs: list[Object]
) -> dict[str, str]:
    pvc_names = {pvc["metadata"]["name"] for pvc in broker_pvcs}
    if not broker_pvcs:  # an earlier run may have deleted the PVC; a bound volume belongs to another broker
        pvc_names = {broker_names.get_pvc_name(list_possible_broker_names(name)[0])}
        volumes = [volume for volume in volumes if volume.get("status", {}).get("phase") != "Bound"]
    return filter_retained_volumes(volumes, namespace, lambda pvc_name: pvc_name in pvc_names)


def filter_retained_volumes(
    volumes: Iterable[Object], namespace: str, is_cluster_pvc_name: Callable[[str], object]
) -> dict[str, str]:
    """Select the PersistentVolumes that belonged to the cluster's PVCs and have the reclaim policy Retain.

    Return a mapping from PV name to PVC name, oldest volume first. The volume's phase does not matter.
    """
    retained = []
    for volume in volumes:
        if _has_retain_policy(volume) and _was_bound_to_cluster_pvc(volume, namespace, is_cluster_pvc_name):
            meta = volume["metadata"]
            pvc_name = volume["spec"]["claimRef"]["name"]
            retained.append((meta.get("creationTimestamp", ""), meta["name"], pvc_name))

    return {name: pvc_name for _created, name, pvc_name in sorted(retained)}


def list_kept_pvcs_and_volumes(
    pvcs: Sequence[Object], retained_volumes: Mapping[str, str]
) -> list[dict[str, str]]:
    """Return the storage that remains after the cluster is destroyed.

    The PVCs come first, whether bound or not. The retained PersistentVolumes that have no PVC follow.

    :param retained_volumes: PV name -> name of the PVC that the volume was bound to.
    """
    entries = [
        {"claim": pvc["metadata"]["name"], "volume": pvc["spec"].get("volumeName", "")} for pvc in pvcs
    ]
    bound_volumes = {entry["volume"] for entry in entries}
    return entries + [
        {"claim": pvc_name, "volume": volume}
        for volume, pvc_name in retained_volumes.items()
        if volume not in bound_volumes
    ]


def _summarize_kept(
    ctx: ModuleContext,
    resources: ClusterResources,
    storage: Sequence[Mapping[str, str]],
    copies: Sequence[str] = (),
) -> str:
    others = [*_format_object_names("Secret", resources.kept_secrets), *resources.unrelated_objects, *copies]
    if not (ctx.options.purge and storage):
        return format_summary_of_kept_objects(storage, others)
    kept = format_summary_of_kept_objects([], others)
    volumes = ", ".join(each["volume"] for each in storage)
    # Outside check mode, the task that deletes the volumes names them.
    return f"Due for deletion: volumes {volumes}. {kept}" if ctx.check_mode else kept


def format_summary_of_kept_objects(
    kept_storage: Iterable[Mapping[str, str]], other_kept: Iterable[str]
) -> str:
    """Return one line that lists the kept storage, the other kept objects, and what is never deleted."""
    storage_names = [
        f"PersistentVolume {entry['volume']} (data of {entry['claim']})"
        if entry["volume"]
        else f"PVC {entry['claim']}"
        for entry in kept_storage
    ]
    listing = (
        ", ".join([*storage_names, *other_kept])
        or "no PVCs, and no PersistentVolumes that are visible to this account"
    )
    return f"Kept: {listing}. Backups, receipts (operation records) and the namespace are never deleted."


def _was_bound_to_cluster_pvc(
    volume: Object, namespace: str, is_cluster_pvc_name: Callable[[str], object]
) -> bool:
    claim_ref = volume["spec"].get("claimRef") or {}
    return claim_ref.get("namespace") == namespace and bool(is_cluster_pvc_name(claim_ref.get("name", "")))


def find_statefulset_owning_pvcs(resources: ClusterResources) -> Object | None:
    """Return the StatefulSet if deleting it would also delete the PVCs; otherwise None.

    That happens if its PVC retention policy is Delete. It also happens if the policy was changed recently and
    a PVC still has the StatefulSet or one of its pods as an owner.
    """
    statefulset = next((obj for obj in resources.objects if obj["kind"] == "StatefulSet"), None)
    if statefulset is None or "deleted" in names.list_pvc_deletion_triggers(statefulset):
        return statefulset
    owner_uids = resources.pod_uids | {statefulset["metadata"]["uid"]}
    is_owned = any(get_owner_uids(pvc) & owner_uids for pvc in resources.pvcs)
    return statefulset if is_owned else None


def check_terminating_pvcs(kube: Kube, pvcs: Iterable[Object]) -> Iterator[Refused]:
    """Yield an error for each Terminating PVC whose data could be lost when the cluster is destroyed.

    Such a PVC disappears together with the pod that mounts it. Its volume may then be deleted too, unless the
    reclaim policy is Retain.
    """
    for pvc in pvcs:
        meta = pvc["metadata"]
        volume = pvc["spec"].get("volumeName", "")
        if (
            not volume
            or not names.is_terminating(pvc)
            or names.has_guard_or_replacement_finalizer(meta.get("finalizers", ()))
        ):
            continue
        pv = call_or_return_failure(Refused, kube.get, "PersistentVolume", volume)
        if pv is None or _has_retain_policy(pv):
            continue
        text = (
            f"PVC {meta['name']} is Terminating and will disappear with its pod. Its data may be lost,"
            f" because PersistentVolume {volume} is not known to have the reclaim policy Retain."
        )
        hint = (
            f"To keep the data, run ``{format_retain_pv_command(volume)}``. To discard it, set"
            " ``pc_destroy_claims: true``."
        )
        yield Refused("claim_terminating", text, hint)


def _has_retain_policy(volume: Object | Refused) -> bool:
    """Return whether the volume's reclaim policy is Retain; False if the volume could not be read."""
    if isinstance(volume, Refused):
        return False
    return bool(volume["spec"].get("persistentVolumeReclaimPolicy") == "Retain")


def describe_blocking_finalizers(kube: Kube, namespace: str, name: str, pod_uids: Container[str]) -> str:
    """Describe the finalizers that block the deletion of the StatefulSet or the pods; empty if none do."""
    statefulset = kube.get("StatefulSet", name, namespace)
    objects = [statefulset] if statefulset else []
    objects += [
        pod for pod in kube.list_objects("Pod", namespace).items if pod["metadata"]["uid"] in pod_uids
    ]
    sentences = []
    for obj in objects:
        meta = obj["metadata"]
        if meta.get("finalizers"):
            sentences.append(
                f"Finalizers block the deletion of {meta['name']}: {', '.join(meta['finalizers'])}."
            )
    return " ".join(sentences)


def wait_for_pod_deletion(
    kube: Kube, namespace: str, resources: ClusterResources, timeout_seconds: float
) -> list[str]:
    """Wait until all pods of the cluster are gone; return those that remain at the timeout.

    This includes pods that the StatefulSet created after ``resources`` was read.
    """
    sts_uids = {obj["metadata"]["uid"] for obj in resources.objects if obj["kind"] == "StatefulSet"}
    resource_version = ""

    def list_remaining() -> list[str]:
        nonlocal resource_version
        response = kube.list_objects("Pod", namespace)
        resource_version = response.resource_version
        remaining = [
            pod
            for pod in response.items
            if pod["metadata"]["uid"] in resources.pod_uids or get_owner_uids(pod) & sts_uids
        ]
        return _format_object_names("pod", remaining)

    return _wait_until_no_objects_remain(
        list_remaining,
        timeout_seconds,
        lambda seconds: kube.wait_for_change("Pod", namespace, resource_version, seconds),
    )


def wait_for_pvc_deletion(
    kube: Kube, namespace: str, deleted_pvcs: Iterable[Object], timeout_seconds: float
) -> list[str]:
    """Wait until the deleted PVCs are gone; return those that remain at the timeout.

    A PVC stays in Terminating while a pod mounts it or while it has a finalizer.
    """
    uids = {pvc["metadata"]["uid"] for pvc in deleted_pvcs}

    def list_remaining() -> list[str]:
        pvcs = kube.list_objects("PersistentVolumeClaim", namespace).items if uids else []
        return _format_object_names("PVC", [pvc for pvc in pvcs if pvc["metadata"]["uid"] in uids])

    # Poll, because an account that may list PVCs is not always allowed to watch them.
    return _wait_until_no_objects_remain(
        list_remaining, timeout_seconds, lambda seconds: sleep(min(seconds, PVC_POLL_SECONDS))
    )


def _format_object_names(kind: str, objects: Iterable[Object]) -> list[str]:
    return [f"{kind} {obj['metadata']['name']}" for obj in objects]


def _wait_until_no_objects_remain(
    list_remaining: Callable[[], list[str]], timeout_seconds: float, pause: Callable[[float], None]
) -> list[str]:
    """Poll ``list_remaining`` and return its last result, which is empty unless the timeout expired."""

    def is_empty(remaining: list[str]) -> bool:
        describe_wait(f"These objects are still being deleted: {', '.join(remaining)}.")
        return not remaining

    return wait_until_stable(
        list_remaining, is_empty, 0, timeout_seconds, Clock(pause=pause)
    ).last_observation


def mark_volumes_no_longer_needed(
    kube: Kube, namespace: str, volumes: Mapping[str, str], dry_run: bool
) -> list[str]:
    """Annotate retained PersistentVolumes as no longer needed, because the user had their PVCs deleted.

    The annotation lets a later deployment start with empty volumes. A volume that this account cannot patch
    is skipped, and the later deployment then reports the error ``volumes_left``.

    Return the names of the newly annotated volumes.

    :param volumes: PV name -> PVC name.
    """
    marked = []
    for volume, pvc_name in volumes.items():
        matches_claim_ref = make_claim_ref_matcher(ClaimRef(namespace, pvc_name))
        with contextlib.suppress(PcError):
            pv = kube.get("PersistentVolume", volume)
            if pv is None:
                continue
            uid = get_claim_ref(pv).uid  # the mark must not apply if the volume is bound to another PVC later
            if (pv["metadata"].get("annotations") or {}).get(names.RETIRED_VOLUME_ANNOTATION) == uid:
                continue
            patch = {"metadata": {"annotations": {names.RETIRED_VOLUME_ANNOTATION: uid}}}
            retry_on_conflict(
                functools.partial(patch_pv_after_owner_check, kube, volume, patch, matches_claim_ref, dry_run)
            )
            marked.append(volume)
    return marked


def record_volumes_used_together(
    kube: Kube, namespace: str, pvcs: Iterable[Object], dry_run: bool
) -> list[str]:
    """List these PVCs and their volumes on each retained volume. Return a warning if that failed.

    Call this before the first PVC is deleted. Afterwards, nothing else shows which volumes formed a cluster.
    """
    bindings = {
        pvc["metadata"]["name"]: PvcBinding(pvc["metadata"]["uid"], pvc["spec"]["volumeName"])
        for pvc in pvcs
        if pvc["spec"].get("volumeName")
    }

    def annotate_volume(pvc_name: str) -> None:
        uid, name = bindings[pvc_name]
        volume = kube.get("PersistentVolume", name)
        if volume and (patch := used_together.build_record_patch(volume, bindings)):
            is_own_pvc = make_claim_ref_matcher(ClaimRef(namespace, pvc_name, uid))
            patch_pv_after_owner_check(kube, name, patch, is_own_pvc, dry_run)

    warnings = []
    for pvc_name in bindings:
        try:
            retry_on_conflict(functools.partial(annotate_volume, pvc_name))
        except PcError as error:
            listing = ", ".join(each.volume for each in bindings.values())
            warnings.append(
                f"Could not record that PersistentVolumes {listing} belong together."
                f" Note their names if you may want to recover this cluster. {error}"
            )
    return warnings[:1]


def delete_cluster_resources(
    ctx: ModuleContext, resources: ClusterResources, broker_pvcs: list[Object]
) -> dict[str, t.Any]:
    """Delete the cluster and return the module result. In check mode, only report what would be deleted.

    :raises Refused: the PVCs must be kept, but their data would be lost.
    :raises TimedOut: some objects still exist after the timeout.
    """
    pvcs: list[Object] = []
    pvc_owner = None  # the StatefulSet, if deleting it would also delete the PVCs
    if ctx.options.delete_claims:
        pvcs = resources.pvcs
    else:
        raise_first(list(check_terminating_pvcs(ctx.kube, [*resources.pvcs, *broker_pvcs])))
        pvc_owner = find_statefulset_owning_pvcs(resources)
    to_delete = [*resources.objects, *pvcs, *resources.temporary_copies]
    deleted_pvcs = [*pvcs, *broker_pvcs] if ctx.options.delete_claims else []
    if resources.temporary_copies:
        ctx.require_permissions(table.CLONE_VOLUMES)
    deleted_volumes = reclaim_policy.restore_delete_policy(ctx.kube, deleted_pvcs, dry_run=True)
    kept_storage = [
        each
        for each in _find_kept_pvcs_and_volumes(ctx, resources, broker_pvcs)
        if each["volume"] not in deleted_volumes
    ]
    result: dict[str, t.Any] = {
        "changed": bool(to_delete),
        "actions": [
            *build_action_entries("retain", [pvc_owner] if pvc_owner else []),
            *build_action_entries("delete", to_delete),
        ],
        "kept": kept_storage,
        "kept_secrets": [secret["metadata"]["name"] for secret in resources.kept_secrets],
        "kept_copies": [],
        "summary": _summarize_kept(ctx, resources, kept_storage),
    }
    if not (
        to_delete or kept_storage or deleted_volumes
    ):  # already destroyed, never deployed, or a misspelled name
        not_found = f"Cluster {ctx.name} does not exist in namespace {ctx.namespace}."
        return {**result, "summary": f"{not_found} {result['summary']}"}
    for obj in resources.objects:
        ctx.kube.delete(obj, dry_run=True)
    for pvc in pvcs:
        delete_pvc(ctx.kube, pvc, dry_run=True)
    if pvcs:
        result["warnings"] = record_volumes_used_together(
            ctx.kube, ctx.namespace, [*pvcs, *broker_pvcs], ctx.check_mode
        )
    if ctx.check_mode:
        return _mark_retained_volumes_no_longer_needed(ctx, resources, result, deleted_volumes)

    reclaim_policy.restore_delete_policy(ctx.kube, deleted_pvcs, dry_run=False)
    if not ctx.options.delete_claims:
        _preserve_pvcs(ctx, resources, pvc_owner)
    kept_copies = _delete_leftover_volume_copy_objects(ctx, resources.temporary_copies)
    result |= {
        "actions": [
            action for action in result["actions"] if f"{action['kind']} {action['name']}" not in kept_copies
        ],
        "kept_copies": kept_copies,
        "summary": _summarize_kept(ctx, resources, kept_storage, kept_copies),
    }
    if remaining := _delete_objects_and_wait(ctx, resources, pvcs):
        finalizers = describe_blocking_finalizers(ctx.kube, ctx.namespace, ctx.name, resources.pod_uids)
        text = " ".join(
            filter(
                None,
                (f"Timed out waiting for these objects to be deleted: {', '.join(remaining)}.", finalizers),
            )
        )
        raise TimedOut(
            text, "Find out what blocks the deletion of these objects, then run the playbook again.", result
        )
    return _mark_retained_volumes_no_longer_needed(ctx, resources, result)


def _mark_retained_volumes_no_longer_needed(
    ctx: ModuleContext, resources: ClusterResources, result: dict[str, t.Any], deleted: Container[str] = ()
) -> dict[str, t.Any]:
    """If ``delete_claims`` is set, annotate the retained PersistentVolumes as no longer needed.

    Return the module result with an action added for each annotated volume.
    """
    if not ctx.options.delete_claims:
        return result
    retained_volumes = find_retained_volumes(ctx.kube, ctx.namespace, ctx.name, resources.pvc_template_names)
    retained_volumes = {name: pvc for name, pvc in retained_volumes.items() if name not in deleted}
    marked = mark_volumes_no_longer_needed(ctx.kube, ctx.namespace, retained_volumes, ctx.check_mode)
    actions = [{"action": "give up", "kind": "PersistentVolume", "name": name} for name in marked]
    return {**result, "changed": result["changed"] or bool(marked), "actions": [*result["actions"], *actions]}


def _preserve_pvcs(ctx: ModuleContext, resources: ClusterResources, pvc_owner: Object | None) -> None:
    with contextlib.suppress(PcError):  # the annotations are optional and must not block the destroy
        write_data_annotations(ctx.kube, ctx.namespace, resources.data_annotations)
    with contextlib.suppress(PcError):
        retry_on_conflict(lambda: _save_settings_in_pvc_annotations(ctx, resources))
    if pvc_owner:
        set_pvc_retention_to_retain(ctx.kube, pvc_owner, resources.pod_uids, ctx.options.wait_timeout)


def _save_settings_in_pvc_annotations(ctx: ModuleContext, resources: ClusterResources) -> None:
    """Save the server settings in an annotation on each PVC.

    A later deployment on these PVCs must use the same settings, and the ConfigMaps are about to be deleted.
    """
    if not resources.pvcs:
        return
    templates = [obj["spec"]["template"] for obj in resources.objects if obj["kind"] == "StatefulSet"]
    pods = templates or [obj for obj in resources.objects if obj["kind"] == "Pod"]
    if not pods:
        return
    profile = (
        detect_profile_from_container(find_server_container(pods[0]["spec"], names.MEMBER_CONTAINER))
        or ctx.profile
    )
    if profile.engine_port is None:
        return

    (config,) = active_config.read_member_configs(ctx.kube, profile, ctx.namespace, pods[:1])
    settings = preserved_settings.get_effective_settings(profile, config)
    pvc_uids = {obj["metadata"]["uid"] for obj in resources.pvcs}
    for pvc in ctx.kube.list_objects("PersistentVolumeClaim", ctx.namespace).items:
        if pvc["metadata"]["uid"] in pvc_uids and (
            patch := preserved_settings.build_settings_annotation_patch(pvc, settings)
        ):
            ctx.kube.merge_patch("PersistentVolumeClaim", ctx.namespace, pvc["metadata"]["name"], patch)


def _delete_objects_and_wait(
    ctx: ModuleContext, resources: ClusterResources, pvcs: list[Object]
) -> list[str]:
    """Delete the objects and PVCs, and return those that still exist at the timeout.

    NetworkPolicies and admission policies are deleted last, so that they protect the pods until the end.
    """
    policies = [obj for obj in resources.objects if obj["kind"] in KINDS_DELETED_LAST]
    for obj in resources.objects:
        if obj not in policies:
            ctx.kube.delete(obj)
    for pvc in pvcs:
        delete_pvc(ctx.kube, pvc)
    if pods := wait_for_pod_deletion(ctx.kube, ctx.namespace, resources, ctx.options.wait_timeout):
        return pods
    for obj in policies:
        ctx.kube.delete(obj)
    return wait_for_pvc_deletion(ctx.kube, ctx.namespace, pvcs, ctx.options.wait_timeout)


def _delete_leftover_volume_copy_objects(ctx: ModuleContext, copies: Sequence[Object]) -> list[str]:
    """Delete the pods, PVCs and snapshots, with their storage, that a member replacement left behind.

    Return the kind and name of each object that could not be deleted.
    """
    snapshots = VolumeSnapshotClient(ctx.kube, ctx.namespace, Waiter(ctx.options.wait_timeout))
    not_removed = []
    for obj in copies:
        try:
            snapshots.delete_objects_and_their_data([obj])
        except Conflict:
            not_removed.append(f"{obj['kind']} {obj['metadata']['name']}")
    return not_removed


def build_action_entries(action: str, objects: list[Object]) -> list[dict[str, str]]:
    """Return the entries of the result key ``actions`` for these objects."""
    return [{"action": action, "kind": obj["kind"], "name": obj["metadata"]["name"]} for obj in objects]


def _find_kept_pvcs_and_volumes(
    ctx: ModuleContext, resources: ClusterResources, broker_pvcs: list[Object]
) -> list[dict[str, str]]:
    """Return the PVCs that are not deleted, and the retained volumes that no longer have a PVC."""
    volumes = ctx.kube.list_objects("PersistentVolume").items
    retained = _filter_member_volumes(volumes, ctx.namespace, ctx.name, resources.pvc_template_names)
    retained |= _filter_broker_volumes(volumes, ctx.namespace, ctx.name, broker_pvcs)
    kept_pvcs = [] if ctx.options.delete_claims else [*resources.pvcs, *broker_pvcs]
    return list_kept_pvcs_and_volumes(kept_pvcs, retained)
