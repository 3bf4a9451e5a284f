# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Claims and what was found about them as ``pc_pvc_check`` returns them, and as lines that a person reads."""

from __future__ import annotations

import typing as t
from datetime import datetime

from ..cluster.model import Pvc, Reason, VolumeUsage
from ..cluster.report import align_columns
from . import findings, model
from .model import StorageObservation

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


def build_check_result(
    seen: StorageObservation, found: findings.PvcFindings, previous: t.Iterable[t.Any]
) -> Row:
    """The return value of the module; ``previous`` are the rows of a former one."""
    before = {row.get("claim"): row for row in previous if isinstance(row, dict)}
    rows = [
        _build_pvc_row(slot, seen, before.get(slot.pvc, {}))
        for slot in (findings.list_expected_pvcs(seen.sts) if seen.sts else [])
    ]
    return {
        "ok": not found.reasons,
        "reasons": [_build_finding_row(f) for f in found.reasons],
        "concerns": [_build_finding_row(f) for f in found.concerns],
        "claims": rows,
        "orphans": [{**_build_finding_row(f), **_build_orphan_details(f, seen)} for f in found.orphaned_pvcs],
        "foreign": [_build_finding_row(f) for f in found.foreign_pvcs],
        "summary": _format_summary(rows, found),
        "table": _format_pvc_table(rows),
        "requests": seen.request_count,
        "observed_in_ms": seen.duration_ms,
    }


def _build_finding_row(f: Reason) -> Row:
    return {"code": f.code, "claim": f.pvc, "ordinal": f.member, "message": f.message}


def _build_orphan_details(f: Reason, seen: StorageObservation) -> Row:
    claim = seen.pvcs[f.pvc or ""]
    behind = model.find_volume(claim, seen)
    return {
        "size": claim.requested_size,
        "volume": claim.volume or None,
        "reclaim_policy": behind.reclaim_policy if behind else None,
    }


def _build_pvc_row(slot: findings.ExpectedPvc, seen: StorageObservation, before: Row) -> Row:
    row: Row = {"ordinal": slot.ordinal, "template": slot.template.name, "claim": slot.pvc}
    claim = seen.pvcs.get(slot.pvc)
    if claim is None:
        return {
            **dict.fromkeys(_STORAGE_DETAIL_KEYS),
            **dict.fromkeys(_DISK_USAGE_KEYS),
            **row,
            "phase": "Missing",
            "bound": False,
            "modes": [],
            "pods": [],
        }
    behind = model.find_volume(claim, seen)
    return {
        **row,
        "uid": claim.uid,
        "phase": "Terminating" if claim.terminating else claim.phase,
        "bound": claim.phase == "Bound",
        "size": claim.requested_size,
        "capacity": claim.capacity or None,
        "class": claim.storage_class,
        "modes": sorted(claim.modes),
        "volume": claim.volume or None,
        "reclaim_policy": behind.reclaim_policy if behind else None,
        "driver": model.find_csi_driver(claim, seen) or None,
        "expandable": model.can_expand(claim, seen),
        "snapshot_capable": model.can_snapshot(claim, seen),
        "pods": sorted(m.pod for m in claim.mounts),
        **_build_disk_usage_fields(claim, before),
    }


def _build_disk_usage_fields(claim: Pvc, before: Row) -> Row:
    used = claim.usage
    if not isinstance(used, VolumeUsage):
        return dict.fromkeys(_DISK_USAGE_KEYS)

    row = {
        "measured": used.measured_at,
        "capacity_bytes": used.capacity_bytes,
        "used_bytes": used.capacity_bytes - used.free_bytes,
        "free_bytes": used.free_bytes,
        "inodes": used.inodes,
        "inodes_used": used.inodes - used.inodes_free,
        "inodes_free": used.inodes_free,
        "free_percent": round(used.free_percent, 1),
    }
    rate = compute_growth_bytes_per_hour(before, {**row, "uid": claim.uid, "volume": claim.volume})
    hours = used.free_bytes / rate if rate is not None and rate > 0 else None
    return {
        **row,
        "bytes_per_hour": None if rate is None else round(rate),
        "hours_until_full": None if hours is None else round(hours, 3),
    }


def compute_growth_bytes_per_hour(before: Row, now: Row) -> float | None:
    """Bytes an hour between two measurements of one volume; None where they do not compare."""
    same = before.get("uid") == now["uid"] and before.get("volume") == now["volume"]
    then = before.get("used_bytes")
    if not same or not isinstance(then, int):
        return None

    hours = _compute_hours_between(before.get("measured"), now["measured"])
    if hours is None or hours <= 0:
        return None
    return float(now["used_bytes"] - then) / hours


def _compute_hours_between(since: object, until: object) -> float | None:
    try:
        passed = datetime.fromisoformat(str(until)) - datetime.fromisoformat(str(since))
    except (ValueError, TypeError):
        return None
    return passed.total_seconds() / 3600


def _format_summary(rows: list[Row], found: findings.PvcFindings) -> str:
    if found.reasons:
        first, *others = found.reasons
        more = f" (and {len(others)} more)" if others else ""
        return f"not ok: {first.code}: {first.message}{more}"

    known = [row["free_percent"] for row in rows if row.get("free_percent") is not None]
    space = f"at least {min(known)} % free" if known else "free space unknown"
    text = f"ok: {len(rows)} claims, {space}"
    if found.concerns:
        codes = sorted({concern.code for concern in found.concerns})
        text += f"; concerns: {', '.join(codes)}"
    return text


def _format_pvc_table(rows: list[Row]) -> list[str]:
    """A row a claim under a heading."""
    lines = [["CLAIM", "PHASE", "SIZE", "CLASS", "RECLAIM", "DRIVER", "USED", "FREE", "GROWS", "FULL IN"]]
    named = ("claim", "phase", "capacity", "class", "reclaim_policy", "driver")
    for row in rows:
        cells = [str(row.get(key) or "-") for key in named]
        cells += [
            _format_bytes(row.get("used_bytes")),
            _format_number_with_unit(row.get("free_percent"), " %"),
            _format_bytes(row.get("bytes_per_hour"), "/h"),
            _format_number_with_unit(row.get("hours_until_full"), " h"),
        ]
        lines.append(cells)
    return align_columns(lines)


def _format_number_with_unit(number: float | None, unit: str) -> str:
    return "-" if number is None else f"{number:.1f}{unit}"


def _format_bytes(number: int | None, unit: str = "") -> str:
    """Bytes in the multiple that a person reads."""
    if number is None:
        return "-"
    power = max(0, abs(number).bit_length() - 1) // 10
    multiple = ("", "Ki", "Mi", "Gi", "Ti", "Pi")[power]
    digits = min(power, 1)
    return f"{number / 1024**power:.{digits}f}{multiple}{unit}"
