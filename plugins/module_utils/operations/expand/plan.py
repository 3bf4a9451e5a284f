# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Preconditions, progress lines and the StatefulSet recreation ConfigMap for a volume expansion. Pure.

A volumeClaimTemplate is immutable, so the StatefulSet has to be deleted and recreated. The ConfigMap is
written before the deletion and removed after the recreation. If a run is killed in between, the next run
finishes the recreation from the ConfigMap.
"""

from __future__ import annotations

import copy
import re
import typing as t
from collections.abc import Iterable, Iterator, Mapping, Sequence
from fractions import Fraction

from ...base.aliases import Object
from ...base.errors import Refused, end_sentence
from ...base.reasons import get_rule
from ...cluster.history import drop_empty_fields, get_revision_template
from ...cluster.model import Pvc, VolumeUsage
from ...cluster.names import build_selector_labels, get_recreation_state_config_map_name
from ...cluster.volumes import findings, model
from ...cluster.volumes.model import StorageObservation
from ...cluster.volumes.pvc_findings import check_pvc_resize_finished
from ...engine.restarts.member_progress import format_elapsed_time, format_wait_or_stop_line
from ...k8s.http.rest import FIELD_MANAGER
from ...k8s.namespace_limits import QuotaDemand, find_exceeded_quotas
from ...k8s.objects import get_desired_ordinals
from ...k8s.quantities import format_quantity, parse_quantity
from ...records import formats
from ...records.recreation import Recreation, parse_recreation, serialize_recreation
from .decide import (
    RESIZE_COMPLETE,
    RESIZE_FAILED,
    RESIZE_NEEDED,
    RESIZE_UNVERIFIED,
    Action,
    ExpandOptions,
    ExpandState,
    RequestResize,
    find_data_pvc_template,
    find_expansion_blockers,
    get_resize_status,
    list_pvcs_in_resize_order,
)


def check_preconditions(
    state: ExpandState, options: ExpandOptions, quotas: Sequence[Object]
) -> list[Refused]:
    """Return every failed precondition; empty if the expansion can start."""
    storage = state.storage
    pvc_problems = findings.evaluate_pvcs(storage, 0).reasons
    if storage.sts is None or find_data_pvc_template(storage) is None:
        return [
            finding.to_error()
            for finding in pvc_problems
            if finding.code in ("set_missing", "no_claim_template")
        ]

    remaining_problems = [
        finding for finding in pvc_problems if not get_rule(finding.code).fixed_by_expansion
    ]
    return [
        *_check_no_shrinking(storage, options),
        *(finding.to_error() for finding in remaining_problems),
        *_check_storage_classes(state, options),
        *_check_storage_quota(state, options, quotas),
        *_check_pvc_retention_policy(storage),
        *_check_no_rolling_update(state),
        *_check_cluster_health(state),
    ]


def build_resize_plan(state: ExpandState, options: ExpandOptions) -> list[Object]:
    """Return one plan step for each PVC that does not have the new size yet, in resize order."""
    pvc_statuses = [
        (pvc, get_resize_status(pvc, state, options)) for pvc in list_pvcs_in_resize_order(state.storage)
    ]
    return [
        {
            "claim": pvc.name,
            "ordinal": pvc.ordinal,
            "from": pvc.capacity or pvc.requested_size,
            "to": options.size,
            "now": status,
        }
        for pvc, status in pvc_statuses
        if status != RESIZE_COMPLETE
    ]


def _check_no_shrinking(storage: StorageObservation, options: ExpandOptions) -> Iterator[Refused]:
    """Yield a Refused error for each PVC or volumeClaimTemplate that is larger than the requested size.

    There is one exception. If a PVC's resize has failed, its request may be lowered to any size that is above
    the PVC's actual capacity.
    """
    hint = (
        "PVCs cannot shrink. Request more than their current size, or restore a backup into a new cluster"
        f" with {options.size} volumes."
    )
    target_bytes = parse_quantity(options.size)
    template = find_data_pvc_template(storage)
    if template is not None and parse_quantity(template.size) > target_bytes:
        yield Refused(
            "claim_shrink",
            f"Cannot resize the PVCs to {options.size}: the volumeClaimTemplate already requests a larger"
            f" size, {template.size}.",
            hint,
        )

    for pvc in list_pvcs_in_resize_order(storage):
        failed = any(finding.code == "resize_failed" for finding in check_pvc_resize_finished(pvc))
        current_size = pvc.capacity if failed and pvc.capacity else pvc.requested_size
        lowers_failed_request = failed and parse_quantity(pvc.requested_size) > target_bytes
        equals_capacity = lowers_failed_request and parse_quantity(current_size) == target_bytes
        if parse_quantity(current_size) > target_bytes or equals_capacity:
            yield Refused(
                "claim_shrink",
                f"Cannot expand PVC {pvc.name} to {options.size}: its size is already {current_size}.",
                hint,
            )


def _list_pvcs_to_resize(state: ExpandState, options: ExpandOptions) -> list[Pvc]:
    return [
        pvc
        for pvc in list_pvcs_in_resize_order(state.storage)
        if get_resize_status(pvc, state, options) == RESIZE_NEEDED
    ]


def _check_storage_classes(state: ExpandState, options: ExpandOptions) -> Iterator[Refused]:
    pvc_by_class = {pvc.storage_class or "": pvc for pvc in _list_pvcs_to_resize(state, options)}
    for class_name, pvc in sorted(pvc_by_class.items()):
        expandable = model.can_expand_pvc(pvc, state.storage)
        if expandable is None:
            continue  # the PVC's own findings already explain why this is unknown

        if class_name and state.storage.storage_classes.get(class_name) is None:
            yield Refused(
                "class_missing",
                f"Cannot expand the PVCs of StorageClass {class_name}: the StorageClass does not exist.",
                "Recreate the StorageClass with its original settings and ``allowVolumeExpansion: true``.",
            )
        elif not expandable:
            yield findings.explain_not_expandable(pvc).to_error()


def _check_storage_quota(
    state: ExpandState, options: ExpandOptions, quotas: Sequence[Object]
) -> Iterator[Refused]:
    demand: QuotaDemand = {}
    for pvc in _list_pvcs_to_resize(state, options):
        extra_bytes = parse_quantity(options.size) - parse_quantity(pvc.requested_size)
        if extra_bytes <= 0:  # this size was already requested
            continue
        class_resource = f"{pvc.storage_class}.storageclass.storage.k8s.io/requests.storage"
        for resource in ("requests.storage", class_resource):
            demand[resource] = demand.get(resource, Fraction(0)) + extra_bytes

    for quota_description, extra_bytes in find_exceeded_quotas(quotas, demand):
        text = f"{quota_description}, but the expansion needs {format_quantity(extra_bytes)} more."
        yield Refused("quota_exceeded", text, "Raise the ResourceQuota, or request a smaller size.")


def _check_pvc_retention_policy(storage: StorageObservation) -> Iterator[Refused]:
    if storage.sts is not None and "deleted" in storage.sts.deletes_pvcs_when:
        text = (
            "Cannot expand the volumes: the StatefulSet must be recreated with a larger volumeClaimTemplate,"
            " but its retention policy deletes the PVCs when the StatefulSet is deleted."
        )
        yield Refused(
            "retention_delete",
            text,
            "First set the StatefulSet's persistentVolumeClaimRetentionPolicy.whenDeleted to ``Retain``.",
        )


def _check_no_rolling_update(state: ExpandState) -> Iterator[Refused]:
    """Yield a Refused error if a rolling update is in progress.

    The expansion recreates the StatefulSet, which would lose the revision that the outdated pods still run.
    """
    sts = state.observation.sts
    if sts is None:
        return
    outdated = [
        member.ordinal
        for member in state.observation.members
        if member.pod and member.pod.revision != sts.update_revision
    ]
    if outdated:
        text = (
            "Cannot expand the volumes during a rolling update. These members do not run the newest"
            f" revision: {', '.join(map(str, outdated))}."
        )
        yield Refused("revisions_differ", text)


def _check_cluster_health(state: ExpandState) -> Iterator[Refused]:
    for reason in find_expansion_blockers(state)[:1]:
        yield Refused(
            reason.code,
            f"Cannot expand the volumes while the cluster is not healthy: {reason.code}:"
            f" {end_sentence(reason.message)}",
            "Repair the cluster first. Run the ``status`` playbook to see what to do.",
        )


# Progress text for each resize status that Kubernetes reports on a PVC.
RESIZE_STATUS_DESCRIPTIONS = {
    "": "waiting for the CSI driver",
    "ControllerResizeInProgress": "the CSI driver is resizing the volume",
    "NodeResizePending": "volume resized, waiting for the node to resize the file system",
    "NodeResizeInProgress": "the node is resizing the file system",
}


def build_progress_lines(
    logged_phases: dict[str, str],
    state: ExpandState,
    options: ExpandOptions,
    action: Action,
    requested_at: Mapping[str, float],
) -> tuple[dict[str, str], list[str]]:
    """Return the current resize phase of each PVC, and a progress line for each phase that has changed.

    :param logged_phases: the phases that the previous call returned, by PVC name. The empty key stores the
        last "waiting" or "stopped" line.
    :param requested_at: the Unix time at which each PVC's resize was requested.
    """
    phases = dict(logged_phases)
    lines = []
    for pvc in list_pvcs_in_resize_order(state.storage):
        name = pvc.name
        if isinstance(action, RequestResize) and action.pvc.name == name:
            phase, text = "asked", "requesting the resize"
        else:
            phase, text = _describe_resize_phase(pvc, state, options)
        phases[name] = phase

        is_idle = name not in logged_phases and phase in (RESIZE_NEEDED, RESIZE_COMPLETE)
        if is_idle or phase == logged_phases.get(name):
            continue
        elapsed_seconds = state.storage.observed_at - requested_at[name] if name in requested_at else 0
        lines.append(
            f"{name}  {_format_size_change(pvc, options)}  {text}, {format_elapsed_time(elapsed_seconds)}"
        )

    wait_or_stop_line = format_wait_or_stop_line(action, "expand")
    if wait_or_stop_line and wait_or_stop_line != logged_phases.get(""):
        lines.append(wait_or_stop_line)
    phases[""] = wait_or_stop_line
    return phases, lines


def _format_size_change(pvc: Pvc, options: ExpandOptions) -> str:
    if pvc.capacity == options.size:
        return options.size
    return f"{pvc.capacity or '?'} -> {options.size}"


def _describe_resize_phase(pvc: Pvc, state: ExpandState, options: ExpandOptions) -> tuple[str, str]:
    """Return the PVC's resize phase as a pair of a key and a description.

    The key stays the same until the phase changes. The description is for a progress line.
    """
    status = get_resize_status(pvc, state, options)
    if status == RESIZE_NEEDED:
        return status, "waiting to be resized"
    if status == RESIZE_FAILED:
        errors = " ".join(finding.message for finding in check_pvc_resize_finished(pvc))
        return status, f"resize is failing: {errors}"

    usage = pvc.usage
    filesystem_size = (
        f"{usage.capacity_bytes / 2**30:.2f}Gi" if isinstance(usage, VolumeUsage) else "not measured"
    )
    if status == RESIZE_UNVERIFIED:
        return status, f"volume resized, waiting to confirm the file system size (now: {filesystem_size})"
    if status == RESIZE_COMPLETE:
        return (
            status,
            f"resized (file system: {filesystem_size})" if options.measure_filesystem else "resized",
        )
    return f"{status} {pvc.resize_status}", RESIZE_STATUS_DESCRIPTIONS.get(
        pvc.resize_status, pvc.resize_status
    )


INVALID_CONFIGMAP_HINT = (
    "The ConfigMap with the saved StatefulSet definition may have been edited, so check who can write"
    " ConfigMaps in this namespace. Restore that ConfigMap's original content, or delete it. The deploy and"
    " expand playbooks can then continue."
)
EMPTY_VALUES: tuple[t.Any, ...] = (None, {}, [])  # in a pod template, these equal an omitted field
PRESERVED_METADATA_KEYS = ("name", "namespace", "labels", "annotations", "finalizers", "ownerReferences")


def build_statefulset_with_new_pvc_size(statefulset: Object, template_name: str, size: str) -> Object:
    """Return the StatefulSet to recreate, with a new size in one volumeClaimTemplate.

    Fields that the API server manages are left out.
    """
    spec = copy.deepcopy(statefulset["spec"])
    for template in spec["volumeClaimTemplates"]:
        template.pop("status", None)
        template["metadata"].pop("creationTimestamp", None)
        if template["metadata"]["name"] == template_name:
            template["spec"]["resources"]["requests"]["storage"] = size

    metadata = {
        key: copy.deepcopy(value)
        for key, value in statefulset["metadata"].items()
        if key in PRESERVED_METADATA_KEYS
    }
    return {
        "apiVersion": "apps/v1",
        "kind": "StatefulSet",
        "metadata": metadata,
        "spec": spec,
    }


def rename_statefulset_for_dry_run(desired: Object) -> Object:
    """Return a copy of the StatefulSet with a different name, for a dry run of its creation.

    The original name cannot be used, because the original StatefulSet still exists.
    """
    return {
        **desired,
        "metadata": {
            **desired["metadata"],
            "name": get_recreation_state_config_map_name(desired["metadata"]["name"]),
        },
    }


def build_recreation_configmap(statefulset: Object, desired: Object) -> Object:
    """Return the ConfigMap from which a later run can recreate the StatefulSet, if this run is killed.

    The ConfigMap stores the new StatefulSet's definition, and the old StatefulSet's UID and managedFields.
    """
    metadata = statefulset["metadata"]
    return {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "metadata": {
            "name": get_recreation_state_config_map_name(metadata["name"]),
            "namespace": metadata["namespace"],
            "labels": build_selector_labels(metadata["name"]),
        },
        "data": serialize_recreation(Recreation(metadata["uid"], desired, _list_field_managers(statefulset))),
    }


def parse_recreation_configmap(configmap: Object) -> tuple[str, Object, list[Object]]:
    """Return the old StatefulSet's UID, the StatefulSet to create, and the old managedFields entries.

    :raises Refused: the ConfigMap is malformed or describes another object. Without this check, a user who
        can edit the ConfigMap could use it to create arbitrary objects.
    """
    metadata = configmap["metadata"]
    formats.raise_if_newer((configmap.get("data") or {}).get("format"), f"ConfigMap {metadata['name']}")
    try:
        record = parse_recreation(configmap.get("data") or {})
    except ValueError as exc:
        raise Refused(
            "recreate_pending", f"Cannot parse ConfigMap {metadata['name']}: {exc}", INVALID_CONFIGMAP_HINT
        ) from exc

    desired = record.statefulset
    kind, namespace = (desired["apiVersion"], desired["kind"]), desired["metadata"]["namespace"]
    if (kind, namespace, get_recreation_state_config_map_name(desired["metadata"]["name"])) != (
        ("apps/v1", "StatefulSet"),
        metadata["namespace"],
        metadata["name"],
    ):
        text = f"ConfigMap {metadata['name']} describes an object other than this cluster's StatefulSet."
        raise Refused("recreate_pending", text, INVALID_CONFIGMAP_HINT)
    return record.uid, desired, record.managers


def describe_statefulset_mismatch(
    desired: Object, revisions: Iterable[Object], pods: Iterable[Object]
) -> str:
    """Compare the StatefulSet definition saved in the ConfigMap with the StatefulSet that was deleted.

    Return a description of the first mismatch, or an empty string if the two match. The deleted StatefulSet
    is inferred from the newest ControllerRevision and the running pods. Without this check, a user who can
    edit the ConfigMap could use it to start pods or delete PVCs.
    """
    name = desired["metadata"]["name"]
    spec = desired["spec"]
    revision_pattern = re.compile(re.escape(name) + "-[a-z0-9]+")
    own_revisions = [
        revision for revision in revisions if revision_pattern.fullmatch(revision["metadata"]["name"])
    ]
    newest = max(own_revisions, key=lambda revision: int(revision.get("revision", 0)), default=None)
    if newest is None or drop_empty_fields(spec["template"], EMPTY_VALUES) != drop_empty_fields(
        get_revision_template(newest), EMPTY_VALUES
    ):
        return "the StatefulSet's pod template differs from the members' newest ControllerRevision"

    if spec.get("persistentVolumeClaimRetentionPolicy", {}).get("whenDeleted") == "Delete":
        return "a recreated StatefulSet is not allowed to have a retention policy that would delete the PVCs"

    for pod in pods:
        metadata = pod["metadata"]
        name_match = re.fullmatch(re.escape(name) + r"-([0-9]{1,9})", metadata["name"])
        if name_match is None or "deletionTimestamp" in metadata:
            continue
        if int(name_match[1]) not in get_desired_ordinals(desired):
            return f"the StatefulSet's ordinals do not include the existing pod {metadata['name']}"
    return ""


def _list_field_managers(statefulset: Object) -> list[Object]:
    """Return the StatefulSet's managedFields entries.

    Entries for the status subresource are left out, because the controller writes them again.
    """
    return [
        entry for entry in statefulset["metadata"].get("managedFields", []) if not entry.get("subresource")
    ]


def needs_managed_fields_restored(statefulset: Object) -> bool:
    """Return whether the StatefulSet was just recreated and still lacks its original managedFields.

    That is the case if its only managedFields entry comes from this collection's create request.
    """
    writers = {(entry.get("manager"), entry.get("operation")) for entry in _list_field_managers(statefulset)}
    return writers <= {(FIELD_MANAGER, "Update")}


def build_managed_fields_patch(statefulset: Object, managers: list[Object]) -> Object:
    """Return the patch that restores the StatefulSet's original managedFields.

    With the original field owners restored, a later deployment removes only the fields that it set itself.
    """
    return {
        "metadata": {"resourceVersion": statefulset["metadata"]["resourceVersion"], "managedFields": managers}
    }
