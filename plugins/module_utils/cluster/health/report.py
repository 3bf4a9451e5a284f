# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Formats an observation and its health result as a module result, a status screen and progress lines."""

from __future__ import annotations

import typing as t
from collections.abc import Collection, Iterable, Sequence

from ...base.redact import sanitize_line
from ...base.timestamps import parse_timestamp
from ...server.content import RecordComparison
from ...server.profiles import DEFAULT_SNAPSHOT_BEHAVIOR, PROFILES
from ...server.versions import parse_image_tag
from ..model import Event, Health, Member, Observation, Pod, Reason, VolumeUsage
from .content import has_purged_log
from .raft import compute_lag, get_leader_status_by_group
from .warning_list import merge_by_code


def build_health_result(observation: Observation, health: Health) -> dict[str, t.Any]:
    """Return the result of the ``pc_health`` module."""
    return {
        "healthy": health.healthy,
        "writes_possible": bool(health.groups) and all(group.writes_possible for group in health.groups),
        "reasons": [format_finding_for_result(reason) for reason in health.reasons],
        "concerns": [format_finding_for_result(warning) for warning in health.concerns],
        "members": [_build_member_result(member, observation, health) for member in observation.members],
        "groups": [
            {
                "name": group.name,
                "leader": _find_ordinal_by_raft_id(observation, group.leader),
                "term": group.term,
                "voters": list(group.voters),
                "writes_possible": group.writes_possible,
            }
            for group in health.groups
        ],
        "log_hold_room": dict(observation.snapshot_behavior.hold_room_entries),
        "profile": observation.profile,
        "rollout": _build_rollout_result(observation),
        "budgets": [
            {"name": pdb.name, "disruptions_allowed": pdb.disruptions_allowed}
            for pdb in observation.pdbs or ()
        ],
        "events": [_build_event_result(event) for event in observation.events],
        "restart_safe": [safety.ordinal for safety in health.restart_safety if safety.is_safe],
        "restart": [
            {"ordinal": safety.ordinal, "safe": safety.is_safe, "reason": safety.reason}
            for safety in health.restart_safety
        ],
        "observed_in_ms": observation.duration_ms,
        "requests": observation.request_count,
    }


def format_member_lines(observation: Observation, health: Health) -> list[str]:
    """Return one progress line per member. The lines omit values that change constantly, such as the age."""
    return [
        f"{_format_member_name(member, observation)}  {_format_pod_state(member.pod)}"
        f"{_format_raft_role(member, health)}"
        for member in observation.members
    ]


class BrokerView(t.NamedTuple):
    """What the status screen shows of the managed broker."""

    pod_name: str
    pod: Pod | None
    is_serving: bool
    lines: Sequence[str] = ()  # what clients get


def build_status_screen(
    observation: Observation, health: Health, broker: BrokerView | None = None
) -> list[dict[str, str]]:
    """Return the lines of the status screen: a summary, a table of servers, and findings with their hints."""
    heading, *rows = _format_server_table(observation, health, broker)
    broker_state = "good" if broker and broker.is_serving else "bad"
    lines = [
        (format_health_summary(observation, health), "good" if health.healthy else "bad"),
        *((text, broker_state) for text in (broker.lines if broker else ())),
        (heading, "note"),
    ]

    unhealthy_ordinals = {reason.member for reason in health.reasons}
    for member, row in zip(observation.members, rows):
        lines.append((row, "bad" if member.ordinal in unhealthy_ordinals else "good"))
    if broker:
        lines.append((rows[-1], broker_state))

    for text in format_reasons_with_hints(health.reasons):
        is_hint = text.startswith(" ")
        lines.append((text, "note" if is_hint else "bad"))
    warnings = [Reason(**fields) for fields in merge_by_code([vars(each) for each in health.concerns])]
    for text in format_reasons_with_hints(tuple(warnings)):
        lines.append((text, "note"))

    if observation.sts and observation.sts.is_paused:
        lines.append(("Updates are paused. To resume, run the pause playbook with pc_paused=false.", "note"))

    profile = PROFILES.get(observation.profile)
    if observation.content_comparisons and profile and profile.uncompared_data_description:
        lines.append((f"not compared between members: {profile.uncompared_data_description}", "note"))

    return [{"text": sanitize_line(text), "state": state} for text, state in lines]


def _format_server_table(observation: Observation, health: Health, broker: BrokerView | None) -> list[str]:
    """Return a heading line, one line per member, and the broker's line."""
    # If the server's raft snapshots are complete, the lag already shows whether a member has all records.
    show_content = (
        observation.content_comparisons is not None
        or observation.snapshot_behavior != DEFAULT_SNAPSHOT_BEHAVIOR
    )
    heading = ["NAME", "READY", "AGE", "VERSION", "ROLE", "TERM", "LAG", "DISK", "RESTARTS", "STATE"]
    if show_content:
        heading.insert(heading.index("DISK"), "CONTENT")

    rows = [heading]
    for member in observation.members:
        row = _build_member_result(member, observation, health)
        roles = sorted(set(row["roles"].values()))
        rows.append(
            [
                row["name"],
                "yes" if row["ready"] else "no",
                row["age"] or "-",
                row["version"] or "-",
                "+".join(roles) or "-",
                _format_distinct_values(row["terms"].values()),
                _format_distinct_values(row["lags"].values()),
                *(
                    [_format_record_difference(member, observation, row["lags"].values())]
                    if show_content
                    else []
                ),
                "-" if row["disk"] is None else f"{row['disk']['free_percent']:.0f}% free",
                str(row["restarts"]),
                _format_pod_state(member.pod),
            ]
        )
    if broker:
        row = _build_pod_result(broker.pod, observation)
        cells = {
            "NAME": broker.pod_name,
            "READY": "yes" if row["ready"] else "no",
            "AGE": row["age"],
            "VERSION": row["version"],
            "ROLE": "Broker",
            "RESTARTS": str(row["restarts"]),
            "STATE": _format_pod_state(broker.pod),
        }
        rows.append([cells.get(column) or "-" for column in heading])
    return align_columns(rows)


def align_columns(rows: Sequence[Sequence[str]]) -> list[str]:
    """Return one line per row, with every column padded to its widest cell."""
    sanitized_rows = [list(map(sanitize_line, row)) for row in rows]
    widths = [max(map(len, column)) for column in zip(*sanitized_rows)]
    lines = []
    for row in sanitized_rows:
        padded = [cell.ljust(width) for cell, width in zip(row, widths)]
        lines.append("  ".join(padded).rstrip())
    return lines


def _format_record_difference(member: Member, observation: Observation, lags: Collection[int | None]) -> str:
    """Return the CONTENT cell of the member table, which shows how the member's records differ.

    Examples are ``same``, ``-2,776`` (missing), ``+3`` (extra), ``~1`` (stale) and ``?`` (unknown). If no
    raft log has been purged, a member with lag 0 is shown as ``same`` without a comparison.
    """
    comparison = (observation.content_comparisons or {}).get(member.ordinal)
    if comparison is None and set(lags) == {0} and not has_purged_log(observation.members):
        return "same"
    if comparison is None or comparison.error:
        return "?"
    parts = []
    if comparison.missing:
        parts.append(f"-{comparison.missing:,}")
    if comparison.surplus:
        parts.append(f"+{comparison.surplus:,}")
    if comparison.stale:
        parts.append(f"~{comparison.stale:,}")
    return " ".join(parts) or "same"


def format_health_summary(observation: Observation, health: Health) -> str:
    """Return a one-line health summary.

    It names the raft leaders if the cluster is healthy, and the most important problem otherwise.
    """
    if health.healthy:
        leaders = []
        for group in health.groups:
            leader = _find_ordinal_by_raft_id(observation, group.leader)
            leaders.append(f"{group.name} led by member {leader} in term {group.term}")
        return f"healthy: {len(observation.members)} members, {', '.join(leaders)}"

    first, *others = health.reasons
    suffix = f" (and {len(others)} more)" if others else ""
    return f"not healthy: {first.code}: {first.message}{suffix}"


def format_reasons_with_hints(reasons: tuple[Reason, ...]) -> list[str]:
    """Return one line per finding, grouped by reason code and hint. Each group ends with its hint."""
    lines: list[str] = []
    for code, hint in dict.fromkeys((reason.code, reason.format_hint()) for reason in reasons):
        lines += [
            f"{code}: {reason.message}"
            for reason in reasons
            if (reason.code, reason.format_hint()) == (code, hint)
        ]
        lines.append(f"    next: {hint}")
    return lines


def _build_member_result(member: Member, observation: Observation, health: Health) -> dict[str, t.Any]:
    views = member.raft or {}
    leader_views = get_leader_status_by_group(observation, health)
    usage = member.pvc.usage if member.pvc else None

    return {
        "ordinal": member.ordinal,
        "id": member.id,
        "name": _format_member_name(member, observation),
        **_build_pod_result(member.pod, observation),
        "claim": member.pvc.name if member.pvc else None,
        "disk": _build_disk_usage_result(usage) if isinstance(usage, VolumeUsage) else None,
        "roles": {group: view.state for group, view in views.items() if view.state},
        "terms": {group: view.term for group, view in views.items()},
        "votes": {group: view.vote for group, view in views.items()},
        "applied": {group: view.applied for group, view in views.items()},
        "lags": {group: compute_lag(view, leader_views.get(group)) for group, view in views.items()},
        "content": _build_record_comparison_result(
            (observation.content_comparisons or {}).get(member.ordinal)
        ),
    }


def _build_pod_result(pod: Pod | None, observation: Observation) -> dict[str, t.Any]:
    if pod is None:
        unknown_keys = ("age", "version", "image", "revision", "node", "node_ready")
        return {
            "ready": False,
            "phase": "Missing",
            **dict.fromkeys(unknown_keys),
            "restarts": 0,
            "last_exit": "",
            "uid": None,
        }

    node = observation.nodes.get(pod.node)
    return {
        "ready": pod.ready,
        "phase": pod.phase,
        "age": format_age(pod.created_at, observation.timestamp),
        "version": parse_image_tag(pod.image),
        "image": pod.image,
        "revision": pod.revision,
        "node": pod.node,
        "node_ready": node.ready if node else None,
        "restarts": pod.crash_count,
        "last_exit": pod.last_exit,
        "uid": pod.uid,
    }


def _build_record_comparison_result(comparison: RecordComparison | None) -> dict[str, t.Any] | None:
    if comparison is None or comparison.error:
        return None
    return {
        "records": comparison.record_count,
        "missing": comparison.missing,
        "surplus": comparison.surplus,
        "stale": comparison.stale,
    }


def format_finding_for_result(reason: Reason) -> dict[str, t.Any]:
    """Return a finding for a module result, with its hint under the key ``next``."""
    return {**reason.to_dict(), "next": reason.format_hint()}


def _build_event_result(event: Event) -> dict[str, t.Any]:
    return {
        "object": event.involved_object,
        "reason": event.reason,
        "message": event.message,
        "count": event.count,
        "at": event.timestamp,
    }


def _build_disk_usage_result(usage: VolumeUsage) -> dict[str, t.Any]:
    return {
        "capacity_bytes": usage.capacity_bytes,
        "free_bytes": usage.free_bytes,
        "inodes": usage.inodes,
        "inodes_free": usage.inodes_free,
        "free_percent": round(usage.free_percent, 1),
        "measured": usage.measured_at,
    }


def _build_rollout_result(observation: Observation) -> dict[str, t.Any] | None:
    sts = observation.sts
    if sts is None:
        return None
    return {
        "replicas": sts.replicas,
        "observed": sts.generation_observed,
        "partition": sts.partition,
        "current_revision": sts.current_revision,
        "update_revision": sts.update_revision,
        "image": sts.image,
    }


def _format_member_name(member: Member, observation: Observation) -> str:
    return f"{observation.sts.name}-{member.ordinal}" if observation.sts else str(member.ordinal)


def _format_pod_state(pod: Pod | None) -> str:
    if pod is None:
        return "pod not created yet"
    if pod.terminating:
        return "Terminating"
    if pod.ready:
        return "Ready"
    return f"{pod.phase}{f' ({pod.message})' if pod.message else ''}, not Ready"


def _format_raft_role(member: Member, health: Health) -> str:
    if not member.raft:
        return ""

    led_groups = [group.name for group in health.groups if group.leader == member.id]
    if led_groups:
        role = f"leads {', '.join(led_groups)}"
    elif any(member.id in group.voters for group in health.groups):
        role = "voter"
    else:
        role = "not yet a voter"

    terms = _format_distinct_values(view.term for view in member.raft.values())
    return f", {role}, term {terms}"


def _format_distinct_values(values: Iterable[int | None]) -> str:
    distinct = sorted({-1 if value is None else value for value in values})
    texts = ["?" if value < 0 else str(value) for value in distinct]
    return "/".join(texts) or "-"


def _find_ordinal_by_raft_id(observation: Observation, raft_id: int | None) -> int | None:
    return next((member.ordinal for member in observation.members if member.id == raft_id), None)


def format_age(timestamp: str, now: float) -> str:
    """Return the time since an RFC 3339 timestamp in one unit, such as ``5m``, or ``?`` if it is invalid."""
    created_at = parse_timestamp(timestamp)
    return "?" if created_at is None else format_duration_in_one_unit(now - created_at)


def format_duration_in_one_unit(seconds: float) -> str:
    """Return a duration such as ``5m`` or ``3d``, rounded down. A negative duration is ``0s``."""
    age_seconds = max(0, int(seconds))
    for unit_seconds, unit in ((86400, "d"), (3600, "h"), (60, "m")):
        if age_seconds >= 2 * unit_seconds:
            return f"{age_seconds // unit_seconds}{unit}"
    return f"{age_seconds}s"
