# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""An observation and its verdict as a module returns them, and as lines that a person reads."""

from __future__ import annotations

import typing as t

from ..reasons import get_rule
from ..redact import sanitize_line
from ..server.content import RecordComparison
from ..server.profiles import DEFAULT_SNAPSHOT_BEHAVIOR, PROFILES
from ..server.versions import parse_image_tag
from .content import has_purged_log
from .model import Event, Health, Member, Observation, Pod, Reason, VolumeUsage
from .raft import compute_lag, get_leader_views
from .views import parse_timestamp


def build_health_result(seen: Observation, verdict: Health) -> dict[str, t.Any]:
    """The return value of ``pc_health``."""
    return {
        "healthy": verdict.healthy,
        "writes_possible": bool(verdict.groups) and all(g.writes_possible for g in verdict.groups),
        "reasons": [build_reason_result(r) for r in verdict.reasons],
        "concerns": [build_reason_result(r) for r in verdict.concerns],
        "members": [_build_member_result(m, seen, verdict) for m in seen.members],
        "groups": [
            {
                "name": g.name,
                "leader": _find_ordinal_by_raft_id(seen, g.leader),
                "term": g.term,
                "voters": list(g.voters),
                "writes_possible": g.writes_possible,
            }
            for g in verdict.groups
        ],
        "profile": seen.profile,
        "rollout": _build_rollout_result(seen),
        "budgets": [{"name": b.name, "disruptions_allowed": b.disruptions_allowed} for b in seen.pdbs or ()],
        "events": [_build_event_result(e) for e in seen.events],
        "restart_safe": [r.ordinal for r in verdict.restart_safety if r.is_safe],
        "restart": [
            {"ordinal": r.ordinal, "safe": r.is_safe, "reason": r.reason} for r in verdict.restart_safety
        ],
        "observed_in_ms": seen.duration_ms,
        "requests": seen.request_count,
    }


def format_member_lines(seen: Observation, verdict: Health) -> list[str]:
    """One line a member, for live progress; only what changes when something happens."""
    return [
        f"{_format_member_name(m, seen)}  {_format_pod_state(m)}{_format_raft_role(m, verdict)}"
        for m in seen.members
    ]


def build_status_screen(seen: Observation, verdict: Health) -> list[dict[str, str]]:
    """What a person reads in five seconds: the verdict, a row a member, what is wrong and what to do next."""
    heading, *rows = _format_member_table(seen, verdict)
    lines = [(format_health_summary(seen, verdict), "good" if verdict.healthy else "bad"), (heading, "note")]

    hurt = {r.member for r in verdict.reasons}
    for m, row in zip(seen.members, rows):
        lines.append((row, "bad" if m.ordinal in hurt else "good"))

    for text in format_reasons_with_hints(verdict.reasons):
        hint = text.startswith(" ")
        lines.append((text, "note" if hint else "bad"))
    for text in format_reasons_with_hints(verdict.concerns):
        lines.append((text, "note"))

    profile = PROFILES.get(seen.profile)
    if seen.content_comparisons and profile and profile.uncompared_data_description:
        lines.append((f"not compared: {profile.uncompared_data_description}", "note"))

    return [{"text": sanitize_line(text), "state": state} for text, state in lines]


def _format_member_table(seen: Observation, verdict: Health) -> list[str]:
    """A row a member under a heading."""
    content = (
        seen.content_comparisons is not None or seen.snapshot_behavior != DEFAULT_SNAPSHOT_BEHAVIOR
    )  # elsewhere the lag says it
    heading = ["NAME", "READY", "AGE", "VERSION", "ROLE", "TERM", "LAG", "DISK", "RESTARTS", "STATE"]
    if content:
        heading.insert(heading.index("DISK"), "CONTENT")

    rows = [heading]
    for m in seen.members:
        row = _build_member_result(m, seen, verdict)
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
                *([_format_content_difference(m, seen, row["lags"].values())] if content else []),
                "-" if row["disk"] is None else f"{row['disk']['free_percent']:.0f}% free",
                str(row["restarts"]),
                _format_pod_state(m),
            ]
        )
    return align_columns(rows)


def align_columns(rows: t.Sequence[t.Sequence[str]]) -> list[str]:
    """A line a row; every column is as wide as its widest cell."""
    told = [list(map(sanitize_line, row)) for row in rows]
    widths = [max(map(len, column)) for column in zip(*told)]
    lines = []
    for row in told:
        padded = [cell.ljust(width) for cell, width in zip(row, widths)]
        lines.append("  ".join(padded).rstrip())
    return lines


def _format_content_difference(m: Member, seen: Observation, lags: t.Collection[int | None]) -> str:
    """How a member's records differ from what it should hold: ``same``, ``-2,776``, ``+3``, ``~1``, ``?``.

    Where every log reaches back to its beginning, whoever has applied all of it holds the same.
    """
    found = (seen.content_comparisons or {}).get(m.ordinal)
    if found is None and set(lags) == {0} and not has_purged_log(seen.members):
        return "same"
    if found is None or found.error:
        return "?"
    parts = []
    if found.missing:
        parts.append(f"-{found.missing:,}")
    if found.surplus:
        parts.append(f"+{found.surplus:,}")
    if found.stale:
        parts.append(f"~{found.stale:,}")
    return " ".join(parts) or "same"


def format_health_summary(seen: Observation, verdict: Health) -> str:
    """The verdict in one sentence."""
    if verdict.healthy:
        led = []
        for group in verdict.groups:
            leader = _find_ordinal_by_raft_id(seen, group.leader)
            led.append(f"{group.name} led by {leader} in term {group.term}")
        return f"healthy: {len(seen.members)} members, {', '.join(led)}"

    first, *others = verdict.reasons
    more = f" (and {len(others)} more)" if others else ""
    return f"not healthy: {first.code}: {first.message}{more}"


def format_reasons_with_hints(found: tuple[Reason, ...]) -> list[str]:
    """Each finding, and once for each code what to do next."""
    lines: list[str] = []
    for code in dict.fromkeys(r.code for r in found):
        lines += [f"{code}: {r.message}" for r in found if r.code == code]
        next_step = get_rule(code).next
        if next_step:
            lines.append(f"    next: {next_step}")
    return lines


def _build_member_result(m: Member, seen: Observation, verdict: Health) -> dict[str, t.Any]:
    raft = m.raft or {}
    leaders = get_leader_views(seen, verdict)
    usage = m.pvc.usage if m.pvc else None

    return {
        "ordinal": m.ordinal,
        "id": m.id,
        "name": _format_member_name(m, seen),
        **_build_pod_result(m.pod, seen),
        "claim": m.pvc.name if m.pvc else None,
        "disk": _build_disk_result(usage) if isinstance(usage, VolumeUsage) else None,
        "roles": {name: v.state for name, v in raft.items() if v.state},
        "terms": {name: v.term for name, v in raft.items()},
        "votes": {name: v.vote for name, v in raft.items()},
        "applied": {name: v.applied for name, v in raft.items()},
        "lags": {name: compute_lag(v, leaders.get(name)) for name, v in raft.items()},
        "content": _build_content_result((seen.content_comparisons or {}).get(m.ordinal)),
    }


def _build_pod_result(pod: Pod | None, seen: Observation) -> dict[str, t.Any]:
    if pod is None:
        unknown = ("age", "version", "image", "revision", "node", "node_ready")
        return {
            "ready": False,
            "phase": "Missing",
            **dict.fromkeys(unknown),
            "restarts": 0,
            "last_exit": "",
            "uid": None,
        }

    node = seen.nodes.get(pod.node)
    return {
        "ready": pod.ready,
        "phase": pod.phase,
        "age": format_age(pod.created_at, seen.timestamp),
        "version": parse_image_tag(pod.image),
        "image": pod.image,
        "revision": pod.revision,
        "node": pod.node,
        "node_ready": node.ready if node else None,
        "restarts": pod.restart_count,
        "last_exit": pod.last_exit,
        "uid": pod.uid,
    }


def _build_content_result(found: RecordComparison | None) -> dict[str, t.Any] | None:
    if found is None or found.error:
        return None
    return {
        "records": found.record_count,
        "missing": found.missing,
        "surplus": found.surplus,
        "stale": found.stale,
    }


def build_reason_result(r: Reason) -> dict[str, t.Any]:
    """A finding as results have it, with what to do about it."""
    return {**r.to_dict(), "next": get_rule(r.code).next}


def _build_event_result(e: Event) -> dict[str, t.Any]:
    return {
        "object": e.involved_object,
        "reason": e.reason,
        "message": e.message,
        "count": e.count,
        "at": e.timestamp,
    }


def _build_disk_result(u: VolumeUsage) -> dict[str, t.Any]:
    return {
        "capacity_bytes": u.capacity_bytes,
        "free_bytes": u.free_bytes,
        "inodes": u.inodes,
        "inodes_free": u.inodes_free,
        "free_percent": round(u.free_percent, 1),
        "measured": u.measured_at,
    }


def _build_rollout_result(seen: Observation) -> dict[str, t.Any] | None:
    s = seen.sts
    if s is None:
        return None
    return {
        "replicas": s.replicas,
        "observed": s.generation_observed,
        "partition": s.partition,
        "current_revision": s.current_revision,
        "update_revision": s.update_revision,
        "image": s.image,
    }


def _format_member_name(m: Member, seen: Observation) -> str:
    return f"{seen.sts.name}-{m.ordinal}" if seen.sts else str(m.ordinal)


def _format_pod_state(m: Member) -> str:
    if m.pod is None:
        return "waits for its turn"
    if m.pod.terminating:
        return "Terminating"
    if m.pod.ready:
        return "Ready"
    return f"{m.pod.phase}{f' ({m.pod.message})' if m.pod.message else ''}, not Ready"


def _format_raft_role(m: Member, verdict: Health) -> str:
    if not m.raft:
        return ""

    led = [g.name for g in verdict.groups if g.leader == m.id]
    if led:
        role = f"leads {', '.join(led)}"
    elif any(m.id in g.voters for g in verdict.groups):
        role = "voter"
    else:
        role = "not yet a voter"

    terms = _format_distinct_values(v.term for v in m.raft.values())
    return f", {role}, term {terms}"


def _format_distinct_values(values: t.Iterable[int | None]) -> str:
    known = sorted({-1 if v is None else v for v in values})
    said = ["?" if v < 0 else str(v) for v in known]
    return "/".join(said) or "-"


def _find_ordinal_by_raft_id(seen: Observation, raft_id: int | None) -> int | None:
    return next((m.ordinal for m in seen.members if m.id == raft_id), None)


def format_age(created: str, now: float) -> str:
    """How long ago that was, in one unit; ``?`` where it cannot be told."""
    since = parse_timestamp(created)
    if since is None:
        return "?"
    passed = max(0, int(now - since))
    for size, unit in ((86400, "d"), (3600, "h"), (60, "m")):
        if passed >= 2 * size:
            return f"{passed // size}{unit}"
    return f"{passed}s"
