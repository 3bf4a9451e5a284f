# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the fields that this collection wrote and that the options no longer declare. Pure.

Server-side apply removes only the fields that an earlier apply has set. A rolling update writes the pod
template with a patch, and a restore writes it with a create request, so their fields would stay for ever.

Such an *undeclared* field is found in ``managedFields``. An annotation on the StatefulSet records every field
that the options have declared. If the field is recorded, the user has dropped it from the options, which is a
requested change. Otherwise it is a *leftover*, such as from a restore, and must not cause a restart.

The record has names but no values. It never shrinks, because a rollback can bring a field back. A second
annotation lists the leftovers for the next upgrade, which does not see all options.
"""

from __future__ import annotations

import json
from collections.abc import Container, Iterable

from ..base.aliases import Object
from ..base.untrusted import try_parse_record
from ..cluster.names import DECLARED_FIELDS_ANNOTATION, LEFTOVER_FIELDS_ANNOTATION
from ..cluster.object_defaults import MEMBER_CONTAINER
from ..k8s.http.rest import FIELD_MANAGER
from ..records.annotations import FieldNames
from ..server.profiles import find_server_container
from .template_fields import (
    ITEM_KEYS,
    METADATA_SECTIONS,
    POD_SECTIONS,
    FieldPath,
    format_item_key,
    format_path,
    get_field,
    list_optional_fields,
)

# An entry among the declared fields: the user asked for a hard spread constraint, which ``auto`` then undoes.
HARD_SPREAD_ENTRY = "spread.DoNotSchedule"
# ``kubectl rollout restart`` writes such an annotation. A rollback or a restore makes us its owner.
KUBECTL_ANNOTATION_PREFIX = "kubectl.kubernetes.io/"


def read_field_names(statefulset: Object | None, annotation: str) -> set[str]:
    """Return the field names in one of the two annotations; empty if it is missing or damaged."""
    annotations = (statefulset or {}).get("metadata", {}).get("annotations") or {}
    return set(try_parse_record(FieldNames, annotations.get(annotation), skips_damage=True) or ())


def has_deployed_template(statefulset: Object) -> bool:
    """Return whether a deployment has rendered the pod template. Only then are its labels recorded."""
    selector = statefulset["spec"]["selector"].get("matchLabels") or {}
    declared = read_field_names(statefulset, DECLARED_FIELDS_ANNOTATION)
    return bool(selector) and all(format_path(("labels", key)) in declared for key in selector)


def format_field_names(names: Iterable[str]) -> str | None:
    """Return the value for one of the two annotations; None if there are no names."""
    ordered = sorted(set(names))
    return json.dumps(ordered, separators=(",", ":")) if ordered else None


def record_declared_fields(desired: Object, current: Object | None, spread: str) -> Object:
    """Return the desired StatefulSet with its pod template's fields added to the record.

    :param spread: the value of the option ``spread``.
    """
    names = read_field_names(current, DECLARED_FIELDS_ANNOTATION)
    names.update(map(format_path, list_optional_fields(desired["spec"]["template"])))
    if spread == "DoNotSchedule":
        names.add(HARD_SPREAD_ENTRY)
    metadata = desired["metadata"]
    annotations = {**metadata["annotations"], DECLARED_FIELDS_ANNOTATION: format_field_names(names)}
    return {**desired, "metadata": {**metadata, "annotations": annotations}}


def build_annotation_patch_for_update(statefulset: Object, template: Object) -> dict[str, str | None]:
    """Return the annotation changes that record the fields which an update to this template sets."""
    current = statefulset["spec"]["template"]
    if template == current:
        return {}
    paths = list_optional_fields(template)
    written = {format_path(path) for path in paths if get_field(template, path) != get_field(current, path)}
    declared, leftovers = (
        read_field_names(statefulset, annotation)
        for annotation in (DECLARED_FIELDS_ANNOTATION, LEFTOVER_FIELDS_ANNOTATION)
    )
    remaining_leftovers = leftovers.intersection(map(format_path, paths)) - written

    patch = {}
    if not written <= declared:
        patch[DECLARED_FIELDS_ANNOTATION] = format_field_names(declared | written)
    if remaining_leftovers != leftovers:
        patch[LEFTOVER_FIELDS_ANNOTATION] = format_field_names(remaining_leftovers)
    return patch


def find_undeclared_fields(statefulset: Object, desired_template: Object) -> list[FieldPath]:
    """Return the template fields that only this collection owns, and that an apply would fail to remove.

    A field inside a returned field is not listed again.
    """
    outermost: list[FieldPath] = []
    for path in list_optional_fields(statefulset["spec"]["template"]):
        if get_field(desired_template, path) is None and not any(
            path[: len(outer)] == outer for outer in outermost
        ):
            outermost.append(path)
    return [path for path in outermost if _is_patched_by_collection_only(statefulset, path)]


def find_reported_leftovers(statefulset: Object) -> list[FieldPath]:
    """Return the leftover fields that the last deployment found, unless they have another owner now."""
    names = read_field_names(statefulset, LEFTOVER_FIELDS_ANNOTATION)
    return [
        path
        for path in list_optional_fields(statefulset["spec"]["template"])
        if format_path(path) in names and _is_patched_by_collection_only(statefulset, path)
    ]


def _is_patched_by_collection_only(statefulset: Object, path: FieldPath) -> bool:
    if path[0] == "annotations" and path[1].startswith(KUBECTL_ANNOTATION_PREFIX):
        return False
    owners = _list_template_field_owners(statefulset, path)
    return (FIELD_MANAGER, "Update") in owners and not has_other_manager(statefulset, path)


def has_other_manager(statefulset: Object, path: FieldPath) -> bool:
    """Return whether another field manager owns this pod template field, or a field inside it."""
    return any(
        manager != FIELD_MANAGER for manager, _operation in _list_template_field_owners(statefulset, path)
    )


def _list_template_field_owners(statefulset: Object, path: FieldPath) -> set[tuple[str, str]]:
    section = path[0]
    if section in METADATA_SECTIONS:
        holder: FieldPath = ("metadata",)
    elif section in POD_SECTIONS:
        holder = ("spec",)
    else:
        container = find_server_container(statefulset["spec"]["template"]["spec"], MEMBER_CONTAINER)
        holder = ("spec", "containers", container["name"])
    return list_field_owners(statefulset, ("spec", "template", *holder, *path))


def list_field_owners(obj: Object, keys: FieldPath) -> set[tuple[str, str]]:
    """Return the manager and operation of each ``managedFields`` entry that owns the field or a part of it.

    :param keys: the field's path from the root of the object.
    """
    owners = set()
    for entry in obj["metadata"].get("managedFields") or ():
        node, parent_key = entry.get("fieldsV1"), ""
        for key in keys:
            children = {_parse_field_key(parent_key, text): child for text, child in (node or {}).items()}
            node, parent_key = children.get(key), key
        if node is not None:
            owners.add((entry.get("manager", ""), entry.get("operation", "")))
    return owners


def _parse_field_key(parent_key: str, text: str) -> str:
    """Convert a key of the FieldsV1 format, such as ``f:env`` or ``k:{"name":"A"}``, to a path element."""
    prefix, _colon, rest = text.partition(":")
    if prefix != "k":
        return rest
    item = json.loads(rest)
    return format_item_key(parent_key, item) if parent_key in ITEM_KEYS else str(item.get("name", ""))


def remove_undeclared_metadata(obj: Object, current: Object, names: Container[str]) -> Object:
    """Return the object without the named labels and annotations, except those that another manager owns.

    :param current: the object as it is stored, whose ``managedFields`` show the owners.
    :param names: field names such as ``labels.team``.
    """
    metadata = dict(obj["metadata"])
    for section in METADATA_SECTIONS:
        entries = metadata.pop(section, None) or {}
        kept = {
            key: value
            for key, value in entries.items()
            if format_path((section, key)) not in names
            or {manager for manager, _operation in list_field_owners(current, ("metadata", section, key))}
            != {FIELD_MANAGER}
        }
        if kept:
            metadata[section] = kept
    return {**obj, "metadata": metadata}
