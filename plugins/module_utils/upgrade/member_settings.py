# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Adds labels, annotations and scheduling settings to a pod template, and removes leftovers. Pure."""

from __future__ import annotations

import copy
import typing as t

from ..aliases import Object
from ..cluster import history, object_defaults
from ..cluster.names import DECLARED_FIELDS_ANNOTATION
from ..cluster.object_defaults import ObjectDefaults
from ..definition import field_ownership, template_fields
from ..definition.changes import is_externally_created
from ..definition.template_fields import FieldPath, format_path, get_field, set_field
from ..errors import Refused
from ..k8s.http.rest import FIELD_MANAGER
from ..operation.resize_rules import is_resource_only_change
from .template import TemplateOptions

EMPTY_TOLERATION_VALUES = (None, "")  # the API server drops such fields


def complete_template(
    statefulset: Object, requested: Object, options: TemplateOptions
) -> tuple[Object, list[str]]:
    """Return the pod template with the option ``member_settings`` applied, and the warnings about that.

    If the members are restarted anyway, the leftover fields that the last deployment reported are removed.

    :param requested: the template with all other options applied, as the API server would store it.
    :raises BadInput: a label or annotation is invalid.
    :raises Refused: only these settings differ, and an earlier release may have ignored the same settings.
    """
    if options.template:  # a deployment has already completed it
        return requested, []
    current = statefulset["spec"]["template"]
    configured = object_defaults.parse_object_default_options(options.member_settings or {})
    leftovers = field_ownership.find_reported_leftovers(statefulset)
    if template_fields.copy_fields(requested, current, leftovers) == current:
        requested = current

    template = _merge_settings(requested, configured)
    warnings = []
    if template != requested and (
        obstacle := _check_settings_can_be_applied(statefulset, requested, template)
    ):
        template, configured, warnings = requested, ObjectDefaults(), [obstacle]
    object_defaults.reject_selector_label_override(_get_selector_labels(statefulset), configured)
    # A change of resources alone needs no restart, and removing a leftover would add one.
    if template == current or is_resource_only_change(current, template):
        return template, warnings

    cleaned = copy.deepcopy(requested)
    for path in leftovers:
        if get_field(requested, path) == get_field(current, path) and not _is_set_by_option(path, options):
            set_field(cleaned, path, None)
    return _merge_settings(cleaned, configured), warnings


def _is_set_by_option(path: FieldPath, options: TemplateOptions) -> bool:
    section = path[0]
    if section == "env":
        return path[1] in map(str, options.env or ())
    if section in template_fields.PROBE_SECTIONS:
        return options.probes is not None
    return {"resources": options.resources, "lifecycle": options.pre_stop}.get(section) is not None


def _merge_settings(template: Object, configured: ObjectDefaults) -> Object:
    """Return a copy of the template with the settings added. No existing entry is removed."""
    result = copy.deepcopy(template)
    for section, entries in (("labels", configured.labels), ("annotations", configured.annotations)):
        for key, value in entries.items():
            set_field(result, (section, key), value)

    spec = result["spec"]
    for section, value in configured.configured_pod_spec.items():
        merged: t.Any = value
        if isinstance(value, dict):
            merged = {**spec.get(section, {}), **value}
        elif isinstance(value, list):
            existing = spec.get(section, [])
            items = history.drop_empty_fields(value, EMPTY_TOLERATION_VALUES)
            merged = [*existing, *(item for item in items if item not in existing)]
        spec[section] = merged
    return result


def _check_settings_can_be_applied(statefulset: Object, requested: Object, template: Object) -> str:
    """Return a warning if the settings must not be applied to the members; otherwise an empty string.

    Earlier releases applied these settings only to helper pods. So a difference is a request only if this
    release has deployed the pod template.

    :raises Refused: the settings would be the only reason to restart the members.
    """
    recorded = field_ownership.read_field_names(statefulset, DECLARED_FIELDS_ANNOTATION)
    selector_fields = {format_path(("labels", key)) for key in _get_selector_labels(statefulset)}
    if selector_fields and selector_fields <= recorded:
        return ""

    fields = ", ".join(
        format_path(path)
        for path in template_fields.list_optional_fields(template)
        if get_field(template, path) != get_field(requested, path)
    )
    name = statefulset["metadata"]["name"]
    selector_owners = field_ownership.list_field_owners(statefulset, ("spec", "selector"))
    if is_externally_created(statefulset) or any(owner != FIELD_MANAGER for owner, _op in selector_owners):
        return (
            f"These settings apply only to this collection's helper pods, not to the members: {fields}."
            f" Another tool created StatefulSet {name}, so use that tool to add the settings to the members'"
            " pod template."
        )
    if requested != statefulset["spec"]["template"]:
        return ""
    if history.has_unfinished_rollout(statefulset):
        return (
            f"These settings are not applied to the members of StatefulSet {name}, because an update is"
            f" unfinished: {fields}. When the update has finished, run the deploy playbook with the same"
            " variables to apply the settings."
        )
    raise Refused(
        "template_changed",
        f"Cannot add these settings to the members of StatefulSet {name} with an upgrade: {fields}. An"
        " earlier release of this collection created the members without these settings. Adding them would"
        " restart the members, which an upgrade does only if it also has another change to apply.",
        "To add the settings to the members, run the ``deploy`` playbook with all of the cluster's variables."
        " If the members do not need the settings, remove them from your Ansible variables.",
    )


def _get_selector_labels(statefulset: Object) -> dict[str, str]:
    return dict(statefulset["spec"]["selector"].get("matchLabels") or {})
