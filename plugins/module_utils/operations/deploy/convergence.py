# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan the removal of what the options no longer declare, and keep a template that needs no change."""

from __future__ import annotations

import typing as t
from collections.abc import Iterable, Sequence
from dataclasses import replace

from ...base.aliases import Object
from ...base.options import ModuleOptions, StatefulSetOptions
from ...cluster import object_defaults
from ...cluster.health.policy_reader import find_monitoring_policy
from ...cluster.names import DECLARED_FIELDS_ANNOTATION, LEFTOVER_FIELDS_ANNOTATION, get_operation_lease_name
from ...cluster.views import is_blocking_evictions
from ...k8s.client import Kube
from ...k8s.http.rest import FIELD_MANAGER
from ...k8s.objects import build_merge_patch, replace_pod_template
from ...render import field_ownership, template_fields
from ...render.changes import ObjectChange
from ...render.pod_template import list_deferred_fields
from ...render.settings import ClusterSpec
from ...render.template_fields import format_path
from ...render.writes import patch_object
from ...server.profiles import Profile

# The API server validates the fields of these sections together. A probe has only one handler, for example.
INTERDEPENDENT_SECTIONS = ("resources", "lifecycle", *template_fields.PROBE_SECTIONS)


def dry_run_statefulset(kube: Kube, desired: Object, current: Object, force: bool) -> ObjectChange:
    """Return the change to a running StatefulSet, with all undeclared fields removed from its template."""
    current_template, desired_template = current["spec"]["template"], desired["spec"]["template"]
    undeclared = field_ownership.find_undeclared_fields(current, desired_template)
    # An apply would merge the undeclared fields with the desired ones, and the mixture may be invalid. So
    # such a section keeps its current value in the apply, and gets the desired value in the patch.
    deferred = [
        (section,)
        for section in INTERDEPENDENT_SECTIONS
        if any(path[0] == section for path in undeclared)
        and not field_ownership.has_other_manager(current, (section,))
    ]
    to_apply = replace_pod_template(
        desired, template_fields.copy_fields(desired_template, current_template, deferred)
    )
    applied = kube.apply(to_apply, dry_run=True, force=force)
    if not undeclared:
        return ObjectChange(to_apply, current, applied)

    template = template_fields.copy_fields(
        applied["spec"]["template"], desired_template, [*undeclared, *deferred]
    )
    # This dry run adds the defaults of the API server and of admission webhooks again.
    patch = {"spec": {"template": build_merge_patch(current_template, template)}}
    meta = current["metadata"]
    patched = kube.merge_patch("StatefulSet", meta["namespace"], meta["name"], patch, dry_run=True)
    return ObjectChange(to_apply, current, replace_pod_template(applied, patched["spec"]["template"]))


def keep_template_unless_change_is_requested(
    profile: Profile, change: ObjectChange, rendered: Object
) -> tuple[ObjectChange, list[str]]:
    """Return the change to a running StatefulSet, and the names of the leftover fields in its template.

    The template stays as it is if it differs only in leftovers, deferred fields or the order of a list.

    :param rendered: the template that the options describe.
    """
    current = t.cast(Object, change.current)
    current_template, planned = current["spec"]["template"], change.dry_run_result["spec"]["template"]
    deferred = list_deferred_fields(profile, current_template, rendered)
    recorded = field_ownership.read_field_names(current, DECLARED_FIELDS_ANNOTATION)
    leftovers = [
        path
        for path in field_ownership.find_undeclared_fields(current, rendered)
        if format_path(path) not in recorded
        and template_fields.get_field(planned, path) != template_fields.get_field(current_template, path)
    ]
    if planned != current_template and template_fields.is_equivalent(
        current_template, template_fields.copy_fields(planned, current_template, [*deferred, *leftovers])
    ):
        kept = replace_pod_template(change.dry_run_result, current_template)
        change = replace(change, dry_run_result=kept, needs_apply=False)

    names = sorted(map(format_path, leftovers))
    metadata = change.dry_run_result["metadata"]
    annotations = {
        **(metadata.get("annotations") or {}),
        LEFTOVER_FIELDS_ANNOTATION: field_ownership.format_field_names(names),
    }
    annotations = {key: value for key, value in annotations.items() if value is not None}
    return _patch_metadata(change, {**metadata, "annotations": annotations}), names


def format_leftover_warnings(name: str, leftovers: Sequence[str], is_template_changed: bool) -> list[str]:
    """Return a warning that names the leftover fields of the pod template; empty if there are none."""
    if not leftovers:
        return []
    found = (
        f"The pod template of StatefulSet {name} has fields that your variables do not declare:"
        f" {', '.join(leftovers)}. A restore or an earlier release of this collection wrote these fields."
    )
    if is_template_changed:
        return [f"{found} These fields are removed when your change to the pod template is applied."]
    advice = (
        "Removing these fields would restart the members, so they stay until the next change to the pod"
        " template. To keep a field after that change, declare it in your variables."
    )
    return [f"{found} {advice}"]


def plan_metadata_removal(
    kube: Kube,
    cluster: ClusterSpec,
    params: ModuleOptions,
    changes: list[ObjectChange],
    earlier_fields: Iterable[str],
) -> list[ObjectChange]:
    """Return the changes, extended to remove the labels and annotations that the options no longer declare.

    This also covers the cluster's objects that a rolling update creates, such as the Lease.

    :param earlier_fields: the names of the pod template fields that earlier runs have set.
    """
    configured = object_defaults.read_object_defaults(params)
    declared = {
        *(format_path(("labels", key)) for key in {**cluster.labels, **configured.labels}),
        *(format_path(("annotations", key)) for key in configured.annotations),
    }
    names = {
        name for name in earlier_fields if name.partition(".")[0] in template_fields.METADATA_SECTIONS
    } - declared
    if not names:
        return changes

    def remove_metadata(change: ObjectChange) -> ObjectChange:
        if change.current is None or change.desired["kind"] in ("Secret", "StorageClass"):
            return change
        cleaned = field_ownership.remove_undeclared_metadata(change.dry_run_result, change.current, names)
        return _patch_metadata(change, cleaned["metadata"])

    planned = {(change.desired["kind"], change.desired["metadata"]["name"]) for change in changes}
    others = [
        remove_metadata(ObjectChange(obj, obj, obj))
        for obj in _list_auxiliary_objects(kube, cluster)
        if (obj["kind"], obj["metadata"]["name"]) not in planned
    ]
    result = [*map(remove_metadata, changes), *(change for change in others if change.needs_patch)]
    for change in result:
        if change.needs_patch and change.desired["kind"] != "StatefulSet":
            patch_object(kube, t.cast(Object, change.current), change.dry_run_result, dry_run=True)
    return result


def _list_auxiliary_objects(kube: Kube, cluster: ClusterSpec) -> list[Object]:
    """Return the cluster's ConfigMaps and its Lease."""
    selector = ",".join(f"{key}={value}" for key, value in cluster.labels.items())
    objects: list[Object] = []
    objects += kube.list_objects("ConfigMap", cluster.namespace, selector).items
    lease = kube.get("Lease", get_operation_lease_name(cluster.name), cluster.namespace)
    objects += [lease] if lease else []
    return objects


def plan_deletion_of_disabled_objects(
    kube: Kube, cluster: ClusterSpec, sts_options: StatefulSetOptions
) -> list[Object]:
    """Return the NetworkPolicy and PodDisruptionBudget that this collection created and the options turn off.

    An object stays if another field manager has written to its spec, or while an operation blocks evictions
    with it. The scraper's NetworkPolicy stays only if the members' policy does.
    Each deletion is sent as a dry run.
    """
    objects = []
    is_enabled_by_kind = {
        "NetworkPolicy": sts_options["network_policy"],
        "PodDisruptionBudget": sts_options["disruption_budget"],
    }
    for kind, is_enabled in is_enabled_by_kind.items():
        if is_enabled:
            continue
        obj = kube.get(kind, cluster.name, cluster.namespace)
        if obj and not _can_delete(obj, cluster):
            continue
        if kind == "NetworkPolicy":
            objects += find_monitoring_policy(kube, cluster.namespace, cluster.name)
        if obj:
            objects.append(obj)
    for obj in objects:
        kube.delete(obj, dry_run=True)
    return objects


def _can_delete(obj: Object, cluster: ClusterSpec) -> bool:
    managers = {manager for manager, _operation in field_ownership.list_field_owners(obj, ("spec",))}
    has_own_labels = cluster.labels.items() <= (obj["metadata"].get("labels") or {}).items()
    return managers == {FIELD_MANAGER} and has_own_labels and not is_blocking_evictions(obj)


def _patch_metadata(change: ObjectChange, metadata: Object) -> ObjectChange:
    """Return the change with this metadata as its result, which then takes a patch to achieve."""
    if metadata == change.dry_run_result["metadata"]:
        return change
    return replace(
        change,
        dry_run_result={**change.dry_run_result, "metadata": metadata},
        needs_apply=change.needs_apply and change.action != "unchanged",
        needs_patch=True,
    )
