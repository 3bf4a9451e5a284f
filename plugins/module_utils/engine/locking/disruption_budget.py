# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Blocks evictions through the cluster's PodDisruptionBudget (PDB) while an operation has a member down.

Kubernetes counts a member as available once its pod is Ready, even if the member has not caught up. It would
then allow another member to be evicted. The PDB's previous limit is saved in an annotation on the PDB. If a
run leaves evictions blocked, a later run inherits the block, and lifts it once the cluster is healthy.
"""

from __future__ import annotations

import contextlib
import json
from collections.abc import Callable, Iterator

from ...base.aliases import Log, Object
from ...base.errors import Forbidden, PcError
from ...base.reasons import get_rule
from ...base.run_guard import cleaning_up
from ...base.untrusted import try_parse_record
from ...cluster.model import Health, Observation, Reason
from ...cluster.names import EVICTIONS_BLOCKED_ANNOTATION, HIBERNATION_ANNOTATION
from ...cluster.views import BLOCKING_PDB_LIMITS, is_blocking_evictions
from ...k8s.client import Kube
from ...records.annotations import SavedPdbLimit

PDB_KIND = "PodDisruptionBudget"
PDB_LIMIT_FIELDS = tuple(BLOCKING_PDB_LIMITS)
DEFAULT_PDB_LIMIT = {"maxUnavailable": 1}  # the limit that ``deploy`` sets


def list_reasons_to_keep_block(observation: Observation, health: Health) -> tuple[Reason, ...]:
    """Return why an inherited block must stay; empty if the cluster is healthy or has been hibernated."""
    sts = observation.sts
    is_hibernated = sts is not None and not sts.replicas and HIBERNATION_ANNOTATION in sts.annotations
    return () if is_hibernated else health.reasons


@contextlib.contextmanager
def block_evictions_temporarily(
    kube: Kube,
    namespace: str,
    name: str,
    log: Log,
    has_lease: Callable[[], bool] = lambda: True,
    can_lift_inherited_block: Callable[[], bool] = lambda: False,
) -> Iterator[bool]:
    """Block evictions of members during a ``with`` block. A failed patch is logged, unless RBAC denies it.

    Yield False if the block is this run's own, which is lifted at the end whatever the cluster's health.

    :param has_lease: returns whether this run still holds the Lease. If it does not, the PDB is left for the
        next holder to restore.
    :param can_lift_inherited_block: called at the end, if an earlier run had already blocked evictions.
    """
    is_own_block = False
    try:
        is_own_block = block_evictions(kube, namespace, name)
    except Forbidden:
        raise
    except PcError as error:  # after a timeout, the patch may still have arrived
        if get_rule(error.reason).control_lost:
            raise
        log(
            f"warning: Members can be evicted during this operation, because PodDisruptionBudget {name}"
            f" could not be updated: {error}"
        )
    try:
        yield not is_own_block
    finally:
        if has_lease():
            try:
                with cleaning_up():
                    allow_evictions(kube, namespace, name, None if is_own_block else can_lift_inherited_block)
            except PcError as error:
                log(
                    f"warning: Evictions stay blocked until the next operation, because PodDisruptionBudget"
                    f" {name} could not be restored: {error}"
                )


def are_evictions_blocked(kube: Kube, namespace: str, name: str) -> bool:
    """Return whether a running or killed operation blocks evictions."""
    pdb = kube.get(PDB_KIND, name, namespace)
    return pdb is not None and is_blocking_evictions(pdb)


def block_evictions(kube: Kube, namespace: str, name: str) -> bool:
    """Make the PDB allow no eviction, and save its previous limit.

    Return False, and change nothing, if there is no PDB or evictions are already blocked.

    The PDB keeps its limit field. With the other field set, a GitOps tool's manifest would no longer apply.

    :raises PcError: the PDB could not be read or patched.
    """
    pdb = kube.get(PDB_KIND, name, namespace)
    if pdb is None or is_blocking_evictions(pdb):
        return False
    previous_limit = {
        field: pdb["spec"][field] for field in PDB_LIMIT_FIELDS if pdb["spec"].get(field) is not None
    }
    field = next(iter(previous_limit or DEFAULT_PDB_LIMIT))
    _patch_pdb(kube, pdb, json.dumps(previous_limit), {field: BLOCKING_PDB_LIMITS[field]})
    return True


def allow_evictions(
    kube: Kube, namespace: str, name: str, can_lift_block: Callable[[], bool] | None = None
) -> bool:
    """Restore the PDB's saved limit. If an administrator has already raised the limit, keep that value.

    Return False if evictions stay blocked because ``can_lift_block`` returned False.

    :raises PcError: the PDB could not be read or patched.
    """
    pdb = kube.get(PDB_KIND, name, namespace)
    if pdb and is_blocking_evictions(pdb) and can_lift_block:
        if not can_lift_block():
            return False
        pdb = kube.get(PDB_KIND, name, namespace)  # the check took time
    annotation = (pdb["metadata"].get("annotations") or {}).get(EVICTIONS_BLOCKED_ANNOTATION) if pdb else None
    if pdb and annotation is not None:
        _patch_pdb(
            kube, pdb, None, _parse_saved_pdb_limit(annotation) if is_blocking_evictions(pdb) else pdb["spec"]
        )
    return True


def _parse_saved_pdb_limit(annotation: str) -> Object:
    """Return the PDB limit saved in the annotation, or the default limit if the annotation is invalid."""
    limit = try_parse_record(SavedPdbLimit, annotation, skips_damage=True) or {}
    return limit if len(limit) == 1 else DEFAULT_PDB_LIMIT


def _patch_pdb(kube: Kube, pdb: Object, annotation: str | None, limit: Object) -> None:
    """Set the PDB's limit and its annotation. If ``annotation`` is None, remove the annotation.

    The patch has no resourceVersion precondition, because the PDB's status changes with every pod change.
    """
    spec = {field: limit.get(field) for field in PDB_LIMIT_FIELDS}
    patch = {"metadata": {"annotations": {EVICTIONS_BLOCKED_ANNOTATION: annotation}}, "spec": spec}
    kube.merge_patch(PDB_KIND, pdb["metadata"]["namespace"], pdb["metadata"]["name"], patch)
