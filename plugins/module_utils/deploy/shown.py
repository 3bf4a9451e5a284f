# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What of a deployment's objects a diff shows: nothing that is a secret, or could be one. Pure."""

from __future__ import annotations

import typing as t

from ..aliases import Object
from ..redact import REDACTED, Redactor
from .plan import normalized

ANOTHER = f"{REDACTED}, another than before"
HIDDEN = "..."
APPLIED = "kubectl.kubernetes.io/last-applied-configuration"  # the whole object once more, as one text


def pair(live: Object | None, would_be: Object) -> tuple[Object, Object]:
    """An object before and after, to be compared by eye."""
    if live is None:
        return {}, _shown(would_be, {})
    before = _variables(live)
    return _shown(live, before), _shown(would_be, before)


def _shown(obj: Object, before: t.Mapping[tuple[str, str], str]) -> Object:
    """Of a Secret its keys alone, whoever has made it and noted its text beside it; of a variable its name,
    and whether its value stays.
    """
    if obj.get("kind") == "Secret":
        return _secret(obj)

    told = t.cast(Object, Redactor().redact_object(normalized(obj)))
    annotations = told.get("metadata", {}).get("annotations") or {}
    if APPLIED in annotations:
        annotations[APPLIED] = HIDDEN

    values = _variables(obj)
    for container, variable in _set(told):
        place = (container, variable["name"])
        value = values[place]
        stays = before.get(place, value) == value
        variable["value"] = REDACTED if stays else ANOTHER
    return told


def _secret(obj: Object) -> Object:
    meta = obj["metadata"]
    keys = sorted(obj.get("data") or {})
    return {
        "kind": "Secret",
        "metadata": {"name": meta["name"], "labels": meta.get("labels", {})},
        "immutable": obj.get("immutable", False),
        "data": dict.fromkeys(keys, HIDDEN),
    }


def _variables(obj: Object) -> dict[tuple[str, str], str]:
    return {(container, variable["name"]): variable["value"] for container, variable in _set(obj)}


def _set(obj: Object) -> t.Iterator[tuple[str, Object]]:
    """Each variable that has a value of its own, after its container's name."""
    if obj.get("kind") != "StatefulSet":
        return
    spec = obj["spec"]["template"]["spec"]
    for container in (*(spec.get("initContainers") or ()), *spec["containers"]):
        for variable in container.get("env") or ():
            if "value" in variable:
                yield container["name"], variable
