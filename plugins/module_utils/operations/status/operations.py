# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Works out which operation is running or unfinished, and how each operation last ended. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence

from ...base.aliases import Object
from ...base.timestamps import parse_timestamp
from ...base.untrusted import try_parse_record
from ...cluster import names
from ...cluster.model import Health, Observation
from ...engine.locking import lease_rules
from ...k8s.objects import get_annotations
from ...records.annotations import LastRun
from ...records.receipts import StoredReceipt

RECORDED_OPERATIONS = ("backup", "drill")  # these write no receipt; see engine/receipts/last_runs.py
FAILED_STATES = ("failed", "held")
# The StatefulSet has these annotations only between the first and the last write of an operation.
PROGRESS_ANNOTATIONS = (
    names.BOOTSTRAP_ANNOTATION,
    names.COLD_REPLICAS_ANNOTATION,
    names.OFFLINE_ANNOTATION,
    names.RESTARTING_ANNOTATION,
    names.SCALING_ANNOTATION,
)
_WORD = re.compile(r"[a-z_]{1,40}")
_RECEIPT_ID_SUFFIX = re.compile(r"-[0-9a-f]{6}$")


def summarize_operations(
    observation: Observation,
    health: Health,
    leases: Mapping[str, Object] | None,
    receipts: Sequence[StoredReceipt],
    name: str,
    now: float,
) -> Object:
    """Return the ``operations`` result of ``pc_health``.

    :param leases: the cluster's Leases by name; None if they could not be read.
    """
    lease = (leases or {}).get(names.get_operation_lease_name(name))
    is_running = None if leases is None else bool(lease and _was_held_since(lease, observation, now))
    has_progress = _has_work_in_progress(observation, health)
    runs = [*filter(None, map(_summarize_receipt, receipts))]
    for each in (leases or {}).values():
        runs += _list_runs_on_lease(each, now)
    newest = {run["operation"]: run for run in sorted(runs, key=lambda run: run["ended"])}
    return {
        "running": is_running,
        "unfinished": None if has_progress and is_running is None else has_progress and not is_running,
        "hibernated": names.HIBERNATION_ANNOTATION in observation.annotations,
        "last": [newest[operation] for operation in sorted(newest)],
    }


def _was_held_since(lease: Object, observation: Observation, now: float) -> bool:
    """Return whether an operation has held the Lease since the observation began.

    The Lease is read after the observation. An operation that ended in between would look unfinished.
    """
    age_seconds = lease_rules.get_seconds_since_renewal(lease, now)
    elapsed_seconds = now - observation.timestamp + observation.duration_ms / 1000
    return _is_held(lease, now) or (
        age_seconds is not None and -lease_rules.MAX_CLOCK_SKEW_SECONDS < age_seconds < elapsed_seconds
    )


def _is_held(lease: Object, now: float) -> bool:
    age_seconds = lease_rules.get_seconds_since_renewal(lease, now)
    limit_seconds = lease_rules.LEASE_DURATION_SECONDS + lease_rules.MAX_CLOCK_SKEW_SECONDS
    return (
        bool(lease_rules.get_holder_identity(lease))
        and age_seconds is not None
        and age_seconds < limit_seconds
    )


def _has_work_in_progress(observation: Observation, health: Health) -> bool:
    """Return whether an operation has started and not ended. A canary and a pause are intended stops."""
    annotations = observation.annotations
    if any(reason.code == "restore_unfinished" for reason in health.reasons):
        return True
    is_update_pending = annotations.get(names.STAGED_ANNOTATION) != annotations.get(names.FINISHED_ANNOTATION)
    if annotations.get(names.STATE_ANNOTATION) == "paused":
        return False
    return (
        observation.evictions_blocked
        or (is_update_pending and annotations.get(names.STATE_ANNOTATION) in FAILED_STATES)
        or any(key in annotations for key in PROGRESS_ANNOTATIONS)
        or names.read_unfinished_replacement(annotations) is not None
    )


def _build_run(operation: str, state: str, reason: str, ended: float, expiry: int | None = None) -> Object:
    """Return one entry of ``operations.last``. Other users can edit its source, so only plain words pass."""
    operation, state, reason = (
        text if not text or _WORD.fullmatch(text) else "unknown" for text in (operation, state, reason)
    )
    return {
        "operation": operation,
        "state": state,
        "succeeded": state not in (*FAILED_STATES, "unknown"),
        "reason": reason,
        "ended": int(ended),
        "credentials_expire": expiry,
    }


def _summarize_receipt(receipt: StoredReceipt) -> Object | None:
    ended = parse_timestamp(receipt.ended)
    if not receipt.operation or not receipt.state or ended is None:
        return None
    operation = _RECEIPT_ID_SUFFIX.sub("", receipt.operation)
    operation = "upgrade" if operation == "update" else operation.replace("-", "_")
    return _build_run(operation, receipt.state, receipt.reason, ended)


def _list_runs_on_lease(lease: Object, now: float) -> Iterator[Object]:
    """Yield the results that a Lease records, and the run that was killed while it held the Lease."""
    annotations = get_annotations(lease)
    for operation in RECORDED_OPERATIONS:
        text = annotations.get(names.LAST_RUN_ANNOTATION_PREFIX + operation)
        if run := try_parse_record(LastRun, text, skips_damage=True):
            state = "failed" if run.reason else "done"
            yield _build_run(operation, state, run.reason, run.ended, run.credentials_expire)

    holder = lease_rules.get_holder_identity(lease).partition(" ")[2]
    age_seconds = lease_rules.get_seconds_since_renewal(lease, now)
    if holder in RECORDED_OPERATIONS and age_seconds is not None and not _is_held(lease, now):
        yield _build_run(holder, "failed", "abandoned", now - age_seconds)
