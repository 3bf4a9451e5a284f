# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Claims and what was found about them as ``pc_pvc_check`` returns them, and as lines that a person reads."""

from __future__ import annotations

import typing as t
from datetime import datetime

from ..cluster.model import Pvc, Reason, VolumeUsage
from ..cluster.report import align_columns
from . import findings, model
from .model import Facts

Row = dict[str, t.Any]


_BEHIND = (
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
_SPACE = (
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


def result(seen: Facts, found: findings.Judgement, previous: t.Iterable[t.Any]) -> Row:
    """The return value of the module; ``previous`` are the rows of a former one."""
    before = {row.get("claim"): row for row in previous if isinstance(row, dict)}
    rows = [
        _row(slot, seen, before.get(slot.claim, {}))
        for slot in (findings.slots(seen.set) if seen.set else [])
    ]
    return {
        "ok": not found.reasons,
        "reasons": [_finding(f) for f in found.reasons],
        "concerns": [_finding(f) for f in found.concerns],
        "claims": rows,
        "orphans": [{**_finding(f), **_brief(f, seen)} for f in found.orphans],
        "foreign": [_finding(f) for f in found.foreign],
        "summary": _summary(rows, found),
        "table": _table(rows),
        "requests": seen.requests,
        "observed_in_ms": seen.took_ms,
    }


def _finding(f: Reason) -> Row:
    return {"code": f.code, "claim": f.pvc, "ordinal": f.member, "message": f.message}


def _brief(f: Reason, seen: Facts) -> Row:
    claim = seen.claims[f.pvc or ""]
    behind = model.volume(claim, seen)
    return {
        "size": claim.requested_size,
        "volume": claim.volume or None,
        "reclaim_policy": behind.reclaim if behind else None,
    }


def _row(slot: findings.Slot, seen: Facts, before: Row) -> Row:
    row: Row = {"ordinal": slot.ordinal, "template": slot.template.name, "claim": slot.claim}
    claim = seen.claims.get(slot.claim)
    if claim is None:
        return {
            **dict.fromkeys(_BEHIND),
            **dict.fromkeys(_SPACE),
            **row,
            "phase": "Missing",
            "bound": False,
            "modes": [],
            "pods": [],
        }
    behind = model.volume(claim, seen)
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
        "reclaim_policy": behind.reclaim if behind else None,
        "driver": model.driver(claim, seen) or None,
        "expandable": model.expandable(claim, seen),
        "snapshot_capable": model.snapshot_capable(claim, seen),
        "pods": sorted(m.pod for m in claim.mounts),
        **_space(claim, before),
    }


def _space(claim: Pvc, before: Row) -> Row:
    used = claim.usage
    if not isinstance(used, VolumeUsage):
        return dict.fromkeys(_SPACE)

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
    rate = growth(before, {**row, "uid": claim.uid, "volume": claim.volume})
    hours = used.free_bytes / rate if rate is not None and rate > 0 else None
    return {
        **row,
        "bytes_per_hour": None if rate is None else round(rate),
        "hours_until_full": None if hours is None else round(hours, 3),
    }


def growth(before: Row, now: Row) -> float | None:
    """Bytes an hour between two measurements of one volume; None where they do not compare."""
    same = before.get("uid") == now["uid"] and before.get("volume") == now["volume"]
    then = before.get("used_bytes")
    if not same or not isinstance(then, int):
        return None

    hours = _hours(before.get("measured"), now["measured"])
    if hours is None or hours <= 0:
        return None
    return float(now["used_bytes"] - then) / hours


def _hours(since: object, until: object) -> float | None:
    try:
        passed = datetime.fromisoformat(str(until)) - datetime.fromisoformat(str(since))
    except (ValueError, TypeError):
        return None
    return passed.total_seconds() / 3600


def _summary(rows: list[Row], found: findings.Judgement) -> str:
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


def _table(rows: list[Row]) -> list[str]:
    """A row a claim under a heading."""
    lines = [["CLAIM", "PHASE", "SIZE", "CLASS", "RECLAIM", "DRIVER", "USED", "FREE", "GROWS", "FULL IN"]]
    named = ("claim", "phase", "capacity", "class", "reclaim_policy", "driver")
    for row in rows:
        cells = [str(row.get(key) or "-") for key in named]
        cells += [
            _size(row.get("used_bytes")),
            _told(row.get("free_percent"), " %"),
            _size(row.get("bytes_per_hour"), "/h"),
            _told(row.get("hours_until_full"), " h"),
        ]
        lines.append(cells)
    return align_columns(lines)


def _told(number: float | None, unit: str) -> str:
    return "-" if number is None else f"{number:.1f}{unit}"


def _size(number: int | None, unit: str = "") -> str:
    """Bytes in the multiple that a person reads."""
    if number is None:
        return "-"
    power = max(0, abs(number).bit_length() - 1) // 10
    multiple = ("", "Ki", "Mi", "Gi", "Ti", "Pi")[power]
    digits = min(power, 1)
    return f"{number / 1024**power:.{digits}f}{multiple}{unit}"
