# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Update a Kubernetes object only if its spec, data and metadata are unchanged since it was read."""

from __future__ import annotations

from collections.abc import Callable

from ..base.aliases import Object
from ..base.errors import Conflict, FieldConflict
from .client import Kube
from .objects import strip_server_fields

MAX_ATTEMPTS = 6


def write_unless_edited(
    kube: Kube, as_read: Object, body: Object, write: Callable[[Object], Object]
) -> Object:
    """Call ``write`` with ``body`` and a resourceVersion as its precondition, and return the result.

    The resourceVersion of a StatefulSet or PodDisruptionBudget also expires whenever a pod's readiness
    changes, which happens all the time while members start or crash. Such a change does not stop the write.

    :param as_read: the object as ``Kube.get`` returned it when ``body`` was planned.
    :raises Conflict: more than the object's status has changed, or a StatefulSet has finished an update.
    """
    metadata = as_read["metadata"]

    def write_over(obj: Object) -> Object:
        version = obj["metadata"]["resourceVersion"]
        return write({**body, "metadata": {**body.get("metadata", {}), "resourceVersion": version}})

    latest = as_read
    for _attempt in range(MAX_ATTEMPTS - 1):
        try:
            return write_over(latest)
        except FieldConflict:
            raise
        except Conflict:
            found = kube.get(as_read["kind"], metadata["name"], metadata.get("namespace", ""))
            if found is None or _get_edited_state(found) != _get_edited_state(as_read):
                raise
            latest = found
    return write_over(latest)


def _get_edited_state(obj: Object) -> list[object]:
    """Return what a plan for the object can depend on."""
    return [obj["metadata"]["uid"], strip_server_fields(obj), obj.get("status", {}).get("currentRevision")]
