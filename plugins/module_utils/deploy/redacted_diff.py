# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What of a deployment's objects a diff shows: nothing that is a secret, or could be one. Pure."""

from __future__ import annotations

import typing as t

from ..aliases import Object
from ..redact import REDACTED, Redactor
from .plan import strip_server_fields

REDACTED_CHANGED_VALUE = f"{REDACTED}, another than before"
HIDDEN_VALUE = "..."
LAST_APPLIED_ANNOTATION = (
    "kubectl.kubernetes.io/last-applied-configuration"  # the whole object once more, as one text
)


def build_before_and_after(live: Object | None, would_be: Object) -> tuple[Object, Object]:
    """An object before and after, to be compared by eye."""
    if live is None:
        return {}, _redact_object(would_be, {})
    before = _collect_env_values(live)
    return _redact_object(live, before), _redact_object(would_be, before)


def _redact_object(obj: Object, before: t.Mapping[tuple[str, str], str]) -> Object:
    """Of a Secret its keys alone, whoever has made it and noted its text beside it; of a variable its name,
    and whether its value stays.
    """
    if obj.get("kind") == "Secret":
        return _redact_secret(obj)

    told = t.cast(Object, Redactor().redact_object(strip_server_fields(obj)))
    annotations = told.get("metadata", {}).get("annotations") or {}
    if LAST_APPLIED_ANNOTATION in annotations:
        annotations[LAST_APPLIED_ANNOTATION] = HIDDEN_VALUE

    values = _collect_env_values(obj)
    for container, variable in _iter_literal_env_vars(told):
        place = (container, variable["name"])
        value = values[place]
        stays = before.get(place, value) == value
        variable["value"] = REDACTED if stays else REDACTED_CHANGED_VALUE
    return told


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


def _iter_literal_env_vars(obj: Object) -> t.Iterator[tuple[str, Object]]:
    """Each variable that has a value of its own, after its container's name."""
    if obj.get("kind") != "StatefulSet":
        return
    spec = obj["spec"]["template"]["spec"]
    for container in (*(spec.get("initContainers") or ()), *spec["containers"]):
        for variable in container.get("env") or ():
            if "value" in variable:
                yield container["name"], variable
