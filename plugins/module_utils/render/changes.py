# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The planned change to one object, and comparisons of objects. Pure."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass

from ..base.aliases import Object
from ..k8s.http import rest
from ..k8s.objects import strip_server_fields


@dataclass(frozen=True)
class ObjectChange:
    """The planned change to one object: the desired object, the current one, and the dry run's result."""

    desired: Object
    current: Object | None
    dry_run_result: Object
    needs_apply: bool = True  # False if applying ``desired`` is unnecessary, or would change too much
    needs_patch: bool = False  # the result has metadata that an apply alone does not achieve

    @property
    def action(self) -> str:
        """Return ``create``, ``change`` or ``unchanged``."""
        if self.current is None:
            return "create"
        return (
            "unchanged"
            if strip_server_fields(self.current) == strip_server_fields(self.dry_run_result)
            else "change"
        )


def iter_changed_paths(path: str, old: object, new: object) -> Iterator[str]:
    """Yield the paths at which two nested structures differ, such as ``spec.containers[0].image``."""
    if isinstance(old, dict) and isinstance(new, dict):
        for key in sorted(old.keys() | new.keys()):
            child_path = f"{path}.{key}" if path else key
            yield from iter_changed_paths(child_path, old.get(key), new.get(key))
        return

    if isinstance(old, list) and isinstance(new, list) and len(old) == len(new):
        for index, (before, after) in enumerate(zip(old, new)):
            yield from iter_changed_paths(f"{path}[{index}]", before, after)
        return

    if old != new:
        yield path


def is_externally_created(statefulset: Object | None) -> bool:
    """Return whether the StatefulSet exists and was created by another tool.

    It counts as this collection's if ``managedFields`` shows that the collection used server-side apply on
    it, or owns its selector. The selector identifies a StatefulSet that a restore created without apply.
    Owning other fields is not enough, because an upgrade also patches StatefulSets of other tools.
    """
    if statefulset is None:
        return False
    for entry in statefulset.get("metadata", {}).get("managedFields", []):
        if entry.get("manager") != rest.FIELD_MANAGER:
            continue
        owns_selector = "f:selector" in entry.get("fieldsV1", {}).get("f:spec", {})
        if owns_selector or entry.get("operation") == "Apply":
            return False
    return True
