# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Format the PVCs and their findings as the result of ``pc_pvc_check``, with a summary and a table."""

from __future__ import annotations

import typing as t
from collections.abc import Iterable
from datetime import datetime

from ...cluster.health.report import align_columns
from ...cluster.model import Pvc, Reason, VolumeUsage
from ...cluster.volumes import findings, model
from ...cluster.volumes.model import StorageObservation

Row = dict[str, t.Any]


_STORAGE_DETAIL_KEYS = (
    "uid",
    "size",
    "capacity",
    "class",
    "volume",
    "reclaim_policy",
    "driver",
    "expandable",
    "snapshot_capable",
)
_DISK_USAGE_KEYS = (
    "measured",
    "capacity_bytes",
    "used_bytes",
    "free_bytes",
    "inodes",
    "inodes_used",
    "inodes_free",
    "free_percent",
    "bytes_per_hour",
    "hours_until_full",
)


def build_pvc_check_result(
    observation: StorageObservation,
    evaluation: findings.PvcFindings,
    previous_rows: Iterable[t.Any],
    broker_storage: StorageObservation | None = None,
) -> Row:
    """Return the result of ``pc_pvc_check``.

    :param previous_rows: the ``claims`` list of an earlier result, used to compute how fast usage grows.
    """
    previous_rows_by_pvc = {row.get("claim"): row for row in previous_rows if isinstance(row, dict)}

    def build_rows(storage: StorageObservation) -> list[Row]:
        return [
            _build_pvc_row(expected, storage, previous_rows_by_pvc.get(expected.pvc, {}))
            for expected in (findings.list_expected_pvcs(storage.sts) if storage.sts else [])
        ]

    rows, broker_rows = build_rows(observation), build_rows(broker_storage) if broker_storage else []
    return {
        "ok": not evaluation.reasons,
        "reasons": [_build_finding_row(finding) for finding in evaluation.reasons],
        "concerns": [_build_finding_row(finding) for finding in evaluation.concerns],
        "claims": rows,
        "broker_claim": next(iter(broker_rows), None),
        "orphans": [
            {**_build_finding_row(finding), **_build_orphaned_pvc_details(finding, observation)}
            for finding in evaluation.orphaned_pvcs
        ],
        "foreign": [_build_finding_row(finding) for finding in evaluation.foreign_pvcs],
        "summary": _format_summary(rows + broker_rows, evaluation),
        "table": _format_pvc_table(rows + broker_rows),
        "requests": observation.request_count,
        "observed_in_ms": observation.duration_ms,
    }


def _build_finding_row(finding: Reason) -> Row:
    return {"code": finding.code, "claim": finding.pvc, "ordinal": finding.member, "message": finding.message}


def _build_orphaned_pvc_details(finding: Reason, observation: StorageObservation) -> Row:
    pvc = observation.pvcs[finding.pvc or ""]
    volume = model.find_volume(pvc, observation)
    return {
        "size": pvc.requested_size,
        "volume": pvc.volume or None,
        "reclaim_policy": volume.reclaim_policy if volume else None,
    }


def _build_pvc_row(expected: findings.ExpectedPvc, observation: StorageObservation, previous_row: Row) -> Row:
    row: Row = {"ordinal": expected.ordinal, "template": expected.template.name, "claim": expected.pvc}
    pvc = observation.pvcs.get(expected.pvc)
    if pvc is None:
        return {
            **dict.fromkeys(_STORAGE_DETAIL_KEYS),
            **dict.fromkeys(_DISK_USAGE_KEYS),
            **row,
            "phase": "Missing",
            "bound": False,
            "modes": [],
            "pods": [],
        }
    volume = model.find_volume(pvc, observation)
    return {
        **row,
        "uid": pvc.uid,
        "phase": "Terminating" if pvc.terminating else pvc.phase,
        "bound": pvc.phase == "Bound",
        "size": pvc.requested_size,
        "capacity": pvc.capacity or None,
        "class": pvc.storage_class,
        "modes": sorted(pvc.modes),
        "volume": pvc.volume or None,
        "reclaim_policy": volume.reclaim_policy if volume else None,
        "driver": model.find_csi_driver(pvc, observation) or None,
        "expandable": model.can_expand_pvc(pvc, observation),
        "snapshot_capable": model.can_snapshot_pvc(pvc, observation),
        "pods": sorted(mount.pod for mount in pvc.mounts),
        **_build_disk_usage_fields(pvc, previous_row),
    }


def _build_disk_usage_fields(pvc: Pvc, previous_row: Row) -> Row:
    usage = pvc.usage
    if not isinstance(usage, VolumeUsage):
        return dict.fromkeys(_DISK_USAGE_KEYS)

    row = {
        "measured": usage.measured_at,
        "capacity_bytes": usage.capacity_bytes,
        "used_bytes": usage.capacity_bytes - usage.free_bytes,
        "free_bytes": usage.free_bytes,
        "inodes": usage.inodes,
        "inodes_used": usage.inodes - usage.inodes_free,
        "inodes_free": usage.inodes_free,
        "free_percent": round(usage.free_percent, 1),
    }
    bytes_per_hour = compute_growth_bytes_per_hour(
        previous_row, {**row, "uid": pvc.uid, "volume": pvc.volume}
    )
    hours_until_full = (
        usage.free_bytes / bytes_per_hour if bytes_per_hour is not None and bytes_per_hour > 0 else None
    )
    return {
        **row,
        "bytes_per_hour": None if bytes_per_hour is None else round(bytes_per_hour),
        "hours_until_full": None if hours_until_full is None else round(hours_until_full, 3),
    }


def compute_growth_bytes_per_hour(previous_row: Row, current_row: Row) -> float | None:
    """Return how fast a volume's usage grew between two measurements, in bytes per hour.

    Return None if the rows are for different PVCs or volumes, or if there is no earlier measurement.
    """
    is_same_volume = (
        previous_row.get("uid") == current_row["uid"] and previous_row.get("volume") == current_row["volume"]
    )
    previous_used_bytes = previous_row.get("used_bytes")
    if not is_same_volume or not isinstance(previous_used_bytes, int):
        return None

    hours = _compute_hours_between(previous_row.get("measured"), current_row["measured"])
    if hours is None or hours <= 0:
        return None
    return float(current_row["used_bytes"] - previous_used_bytes) / hours


def _compute_hours_between(start_timestamp: object, end_timestamp: object) -> float | None:
    try:
        elapsed = datetime.fromisoformat(str(end_timestamp)) - datetime.fromisoformat(str(start_timestamp))
    except (ValueError, TypeError):
        return None
    return elapsed.total_seconds() / 3600


def _format_summary(rows: list[Row], evaluation: findings.PvcFindings) -> str:
    if evaluation.reasons:
        first_reason, *other_reasons = evaluation.reasons
        suffix = f" (and {len(other_reasons)} more)" if other_reasons else ""
        return f"not ok: {first_reason.code}: {first_reason.message}{suffix}"

    free_percentages = [row["free_percent"] for row in rows if row.get("free_percent") is not None]
    free_space = f"at least {min(free_percentages)} % free" if free_percentages else "free space unknown"
    summary = f"ok: {len(rows)} PVCs, {free_space}"
    if evaluation.concerns:
        codes = sorted({concern.code for concern in evaluation.concerns})
        summary += f"; warnings: {', '.join(codes)}"
    return summary


def _format_pvc_table(rows: list[Row]) -> list[str]:
    """Return the lines of a table with a header and one row for each PVC."""
    table = [["PVC", "PHASE", "SIZE", "CLASS", "RECLAIM", "DRIVER", "USED", "FREE", "GROWTH", "FULL IN"]]
    text_keys = ("claim", "phase", "capacity", "class", "reclaim_policy", "driver")
    for row in rows:
        cells = [str(row.get(key) or "-") for key in text_keys]
        cells += [
            _format_bytes(row.get("used_bytes")),
            _format_number_with_unit(row.get("free_percent"), " %"),
            _format_bytes(row.get("bytes_per_hour"), "/h"),
            _format_number_with_unit(row.get("hours_until_full"), " h"),
        ]
        table.append(cells)
    return align_columns(table)


def _format_number_with_unit(number: float | None, unit: str) -> str:
    return "-" if number is None else f"{number:.1f}{unit}"


def _format_bytes(byte_count: int | None, suffix: str = "") -> str:
    """Return a number of bytes with a binary prefix, such as ``512.0Mi``, or ``-`` if it is None."""
    if byte_count is None:
        return "-"
    exponent = max(0, abs(byte_count).bit_length() - 1) // 10
    binary_prefix = ("", "Ki", "Mi", "Gi", "Ti", "Pi")[exponent]
    decimal_places = min(exponent, 1)
    return f"{byte_count / 1024**exponent:.{decimal_places}f}{binary_prefix}{suffix}"
