# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ranks the health results of many clusters, and formats them as one table."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from ...base.aliases import Object
from ...cluster.health.report import align_columns, format_duration_in_one_unit

# Worst first. A cluster that could not be checked may have any problem, including an outage.
STATES = ("down", "unknown", "unhealthy", "warning", "hibernated", "healthy")
SCREEN_STYLE_BY_STATE = {"warning": "note", "hibernated": "note", "healthy": "good"}
HEADING = ("HOST", "CLUSTER", "STATE", "READY", "BACKUP", "REASON")


def build_entry(host: str, namespace: str, name: str, health: Object) -> Object:
    """Return one cluster's entry in the result of ``pc_fleet``.

    :param health: the result of ``pc_health``, or its failure.
    """
    state = _choose_state(health)
    if "healthy" not in health:
        reason, message = health["reason"], health["msg"]
    else:
        first: Object = next(iter(health["reasons"] or health["concerns"]), {})
        reason, message = first.get("code", ""), first.get("message", "")
    return {
        "host": host,
        "namespace": namespace,
        "name": name,
        "state": state,
        "reason": reason,
        "message": message,
        "health": health,
    }


def _choose_state(health: Object) -> str:
    if "healthy" not in health:
        return "unknown"
    if health["healthy"]:
        return "warning" if health["concerns"] else "healthy"
    codes = {reason["code"] for reason in health["reasons"]}
    if not health["rollout"] and "set_missing" not in codes:  # the StatefulSet could not be read
        return "unknown"
    if "asleep" in codes and not health["members"]:
        return "hibernated"
    return "unhealthy" if health["writes_possible"] else "down"


def sort_worst_first(entries: Iterable[Object]) -> list[Object]:
    """Return the entries ordered by state, and then by host."""
    return sorted(entries, key=lambda entry: (STATES.index(entry["state"]), entry["host"]))


def format_summary(entries: Sequence[Object]) -> str:
    """Return a line such as ``3 clusters: 1 down, 2 healthy``."""
    states = [entry["state"] for entry in entries]
    counts = ", ".join(f"{states.count(state)} {state}" for state in STATES if state in states)
    return f"{len(entries)} {'cluster' if len(entries) == 1 else 'clusters'}: {counts}"


def build_screen(entries: Sequence[Object], now: float) -> list[dict[str, str]]:
    """Return the table's lines, each with the style in which to print it."""
    lines = align_columns([HEADING, *(_build_row(entry, now) for entry in entries)])
    styles = ["note", *(SCREEN_STYLE_BY_STATE.get(entry["state"], "bad") for entry in entries)]
    return [{"text": text, "state": style} for text, style in zip(lines, styles)]


def _build_row(entry: Object, now: float) -> tuple[str, ...]:
    health = entry["health"]
    members = health.get("members", ())
    other_count = len(health.get("reasons") or health.get("concerns") or ()) - 1
    reason = f"{entry['reason']}: {entry['message']}" if entry["reason"] else ""
    return (
        entry["host"],
        f"{entry['namespace']}/{entry['name']}" if entry["namespace"] else "?",
        entry["state"],
        "?"
        if entry["state"] == "unknown"
        else f"{sum(member['ready'] for member in members)}/{len(members)}",
        _format_backup_age(health, now),
        f"{reason} (and {other_count} more)" if other_count > 0 else reason,
    )


def _format_backup_age(health: Object, now: float) -> str:
    backup_time = (health.get("protection") or {}).get("backup_time")
    if backup_time is None:
        return "?"
    return format_duration_in_one_unit(now - backup_time) if backup_time else "none"
