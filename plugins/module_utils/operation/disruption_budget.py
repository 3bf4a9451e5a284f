# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The cluster's disruption budget, closed while an operation has a member away.

To Kubernetes a member counts again as soon as it is Ready, though it may not have caught up, so that it would
let another be evicted. The budget itself says what it allowed before, and whoever holds the Lease next opens
one that was left closed.
"""

from __future__ import annotations

import contextlib
import json
import typing as t

from ..aliases import Log, Object
from ..cluster.names import EVICTIONS_BLOCKED_ANNOTATION
from ..cluster.views import is_blocking_evictions
from ..errors import PcError
from ..k8s.client import Kube
from ..untrusted import parse_json_object

PDB_KIND = "PodDisruptionBudget"
PDB_LIMIT_FIELDS = ("maxUnavailable", "minAvailable")  # of which a budget has one
DEFAULT_PDB_LIMIT = {"maxUnavailable": 1}  # what a deployment gives it


@contextlib.contextmanager
def block_evictions_temporarily(
    kube: Kube, namespace: str, name: str, say: Log, has_lease: t.Callable[[], bool] = lambda: True
) -> t.Iterator[None]:
    """Nobody else evicts a member meanwhile; where it cannot be written that is told, and holds up nobody.

    :param ours: may we still act? Else whoever has the Lease by then opens it.
    """
    try:
        block_evictions(kube, namespace, name)
    except PcError as exc:
        say(f"others may evict a member meanwhile: {exc}")
    try:
        yield
    finally:
        if has_lease():
            try:
                allow_evictions(kube, namespace, name)
            except PcError as exc:
                say(f"the disruption budget stays closed until the next operation: {exc}")


def block_evictions(kube: Kube, namespace: str, name: str) -> None:
    """Let nobody be evicted who serves; a cluster without a budget of its own has nothing to close.

    :raises PcError: it could not be written.
    """
    live = kube.get(PDB_KIND, name, namespace)
    if live is None or is_blocking_evictions(live):
        return
    before = {field: live["spec"][field] for field in PDB_LIMIT_FIELDS if live["spec"].get(field) is not None}
    _patch_pdb(kube, live, json.dumps(before), {"maxUnavailable": 0})


def allow_evictions(kube: Kube, namespace: str, name: str) -> None:
    """Let it allow what it did before it was closed; one that somebody has opened since stays as it is.

    :raises PcError: it could not be read or written.
    """
    live = kube.get(PDB_KIND, name, namespace)
    note = (live["metadata"].get("annotations") or {}).get(EVICTIONS_BLOCKED_ANNOTATION) if live else None
    if live and note is not None:
        _patch_pdb(
            kube, live, None, _parse_saved_limit(note) if is_blocking_evictions(live) else live["spec"]
        )


def _parse_saved_limit(note: str) -> Object:
    """What it allowed before; what is usual where somebody has written over the note."""
    try:
        said = parse_json_object(note)
    except ValueError:
        return DEFAULT_PDB_LIMIT
    found = {field: said[field] for field in PDB_LIMIT_FIELDS if type(said.get(field)) in (int, str)}
    return found if len(found) == 1 else DEFAULT_PDB_LIMIT


def _patch_pdb(kube: Kube, live: Object, note: str | None, allows: Object) -> None:
    """No version is its precondition: the budget's own status changes it with every pod."""
    spec = {field: allows.get(field) for field in PDB_LIMIT_FIELDS}
    patch = {"metadata": {"annotations": {EVICTIONS_BLOCKED_ANNOTATION: note}}, "spec": spec}
    kube.merge_patch(PDB_KIND, live["metadata"]["namespace"], live["metadata"]["name"], patch)
