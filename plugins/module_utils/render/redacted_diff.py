# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Redact secrets, and values that might be secrets, from the diff of a deployment. Does no I/O."""

from __future__ import annotations

import typing as t
from collections.abc import Callable, Iterator, Mapping

from ..base.aliases import Object
from ..base.redact import REDACTED, Redactor
from ..k8s.objects import strip_server_fields

REDACTED_CHANGED_VALUE = f"{REDACTED} (changed)"
HIDDEN_VALUE = "..."
# This annotation repeats the entire object as one string.
LAST_APPLIED_ANNOTATION = "kubectl.kubernetes.io/last-applied-configuration"


def build_diff(current: Object | None, result: Object, mask: Callable[[str], str] = str) -> dict[str, str]:
    """Return Ansible's diff for one object. ``mask`` is applied to all text."""
    import yaml  # a dependency of the kubernetes library, which was checked earlier

    header = mask(f"{result['kind']} {result['metadata']['name']}")
    before, after = (
        mask(yaml.safe_dump(obj, sort_keys=True)) if obj else ""
        for obj in redact_old_and_new_object(current, result)
    )
    return {"before_header": header, "after_header": header, "before": before, "after": after}


def redact_old_and_new_object(current: Object | None, dry_run_result: Object) -> tuple[Object, Object]:
    """Return redacted versions of an object before and after a change, for display in a diff."""
    if current is None:
        return {}, _redact_object(dry_run_result, {})
    old_env_values = _collect_env_values(current)
    return _redact_object(current, old_env_values), _redact_object(dry_run_result, old_env_values)


def _redact_object(obj: Object, old_env_values: Mapping[tuple[str, str], str]) -> Object:
    """Return the object without secret values.

    A Secret shows its keys, but no values and no annotations, which can repeat the values. An environment
    variable shows its name and whether its value changes.
    """
    if obj.get("kind") == "Secret":
        return _redact_secret(obj)

    redacted = t.cast(Object, Redactor().redact_object(strip_server_fields(obj)))
    annotations = redacted.get("metadata", {}).get("annotations") or {}
    if LAST_APPLIED_ANNOTATION in annotations:
        annotations[LAST_APPLIED_ANNOTATION] = HIDDEN_VALUE

    values = _collect_env_values(obj)
    for container, variable in _iter_literal_env_vars(redacted):
        key = (container, variable["name"])
        value = values[key]
        is_unchanged = old_env_values.get(key, value) == value
        variable["value"] = REDACTED if is_unchanged else REDACTED_CHANGED_VALUE
    return redacted


def _redact_secret(obj: Object) -> Object:
    meta = obj["metadata"]
    keys = sorted(obj.get("data") or {})
    return {
        "kind": "Secret",
        "metadata": {"name": meta["name"], "labels": meta.get("labels", {})},
        "immutable": obj.get("immutable", False),
        "data": dict.fromkeys(keys, HIDDEN_VALUE),
    }


def _collect_env_values(obj: Object) -> dict[tuple[str, str], str]:
    return {
        (container, variable["name"]): variable["value"]
        for container, variable in _iter_literal_env_vars(obj)
    }


def _iter_literal_env_vars(obj: Object) -> Iterator[tuple[str, Object]]:
    """Yield the container name and the variable for each environment variable with a literal ``value``."""
    if obj.get("kind") != "StatefulSet":
        return
    spec = obj["spec"]["template"]["spec"]
    for container in (*(spec.get("initContainers") or ()), *spec["containers"]):
        for variable in container.get("env") or ():
            if "value" in variable:
                yield container["name"], variable
