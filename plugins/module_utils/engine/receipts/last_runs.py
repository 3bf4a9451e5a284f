# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Records how the last backup or restore test ended, in an annotation on a Lease.

With monitoring on, the Lease ``NAME-last-OPERATION`` exists and gets every result. Its ``renewTime`` is the
time of the last success, and its ``holderIdentity`` is the reason code of a last run that has failed.
kube-state-metrics exports both, so the alerts need no other source. Without that Lease, the result is added
to the operation's own Lease when that is released, so a run that never had the Lease writes nothing.
"""

from __future__ import annotations

import contextlib

from ...base.aliases import Object
from ...base.errors import PcError, retry_on_conflict
from ...cluster.names import LAST_RUN_ANNOTATION_PREFIX, get_last_run_lease_name
from ...records.annotations import LastRun
from ...records.formats import serialize_record
from ..context import ModuleContext
from ..locking.lease_rules import format_kubernetes_microtime


def record_last_run(ctx: ModuleContext, result: Object, error: PcError | None) -> None:
    """Store how the running operation ended."""
    _record(ctx, error.reason if error else _explain_why_result_is_no_protection(result))


def _explain_why_result_is_no_protection(result: Object) -> str:
    """Return the reason code for a run that has succeeded but does not count; empty if the run counts."""
    if any(warning["code"] == "members_differed" for warning in result.get("concerns", ())):
        return "members_differed"
    return "backup_unverified" if result.get("level") == 0 else ""


def _record(ctx: ModuleContext, reason: str) -> None:
    """Store the result if the API server allows it. An empty ``reason`` means success."""
    kube, namespace = ctx.kube, ctx.namespace
    name = get_last_run_lease_name(ctx.name, ctx.lock.operation)
    with contextlib.suppress(PcError):  # the result of the operation itself matters more
        now = kube.now()
        record = LastRun(int(now), reason, kube.read_credential_expiry())
        annotations = {LAST_RUN_ANNOTATION_PREFIX + ctx.lock.operation: serialize_record(record)}
        ctx.lock.annotate_on_release(annotations)

        def publish() -> None:
            if lease := kube.get("Lease", name, namespace):
                metadata = {
                    "resourceVersion": lease["metadata"]["resourceVersion"],
                    "annotations": annotations,
                }
                spec = {"holderIdentity": reason or None}
                if not reason:
                    spec["renewTime"] = format_kubernetes_microtime(now)
                kube.merge_patch("Lease", namespace, name, {"metadata": metadata, "spec": spec})

        retry_on_conflict(publish)
