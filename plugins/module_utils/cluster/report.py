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
from .content import purged
from .model import Event, Member, Observation, Pod, Reason, Usage, Verdict
from .raft import heads, lag
from .views import seconds


def result(seen: Observation, verdict: Verdict) -> dict[str, t.Any]:
    """The return value of ``pc_health``."""
    return {
        "healthy": verdict.healthy,
        "writes_possible": bool(verdict.groups) and all(g.writes_possible for g in verdict.groups),
        "reasons": [with_next(r) for r in verdict.reasons],
        "concerns": [with_next(r) for r in verdict.concerns],
        "members": [_member(m, seen, verdict) for m in seen.members],
        "groups": [
            {
                "name": g.name,
                "leader": _ordinal(seen, g.leader),
                "term": g.term,
                "voters": list(g.voters),
                "writes_possible": g.writes_possible,
            }
            for g in verdict.groups
        ],
        "profile": seen.profile,
        "rollout": _rollout(seen),
        "budgets": [{"name": b.name, "disruptions_allowed": b.allowed} for b in seen.budgets or ()],
        "events": [_event(e) for e in seen.events],
        "restart_safe": [r.ordinal for r in verdict.restarts if r.ok],
        "restart": [{"ordinal": r.ordinal, "safe": r.ok, "reason": r.reason} for r in verdict.restarts],
        "observed_in_ms": seen.took_ms,
        "requests": seen.requests,
    }


def lines(seen: Observation, verdict: Verdict) -> list[str]:
    """One line a member, for live progress; only what changes when something happens."""
    return [f"{_name(m, seen)}  {_state(m)}{_raft(m, verdict)}" for m in seen.members]


def screen(seen: Observation, verdict: Verdict) -> list[dict[str, str]]:
    """What a person reads in five seconds: the verdict, a row a member, what is wrong and what to do next."""
    heading, *rows = _table(seen, verdict)
    lines = [(summary(seen, verdict), "good" if verdict.healthy else "bad"), (heading, "note")]

    hurt = {r.member for r in verdict.reasons}
    for m, row in zip(seen.members, rows):
        lines.append((row, "bad" if m.ordinal in hurt else "good"))

    for text in advice(verdict.reasons):
        hint = text.startswith(" ")
        lines.append((text, "note" if hint else "bad"))
    for text in advice(verdict.concerns):
        lines.append((text, "note"))

    profile = PROFILES.get(seen.profile)
    if seen.content and profile and profile.uncompared_data_description:
        lines.append((f"not compared: {profile.uncompared_data_description}", "note"))

    return [{"text": sanitize_line(text), "state": state} for text, state in lines]


def _table(seen: Observation, verdict: Verdict) -> list[str]:
    """A row a member under a heading."""
    content = (
        seen.content is not None or seen.snapshots != DEFAULT_SNAPSHOT_BEHAVIOR
    )  # elsewhere the lag says it
    heading = ["NAME", "READY", "AGE", "VERSION", "ROLE", "TERM", "LAG", "DISK", "RESTARTS", "STATE"]
    if content:
        heading.insert(heading.index("DISK"), "CONTENT")

    rows = [heading]
    for m in seen.members:
        row = _member(m, seen, verdict)
        roles = sorted(set(row["roles"].values()))
        rows.append(
            [
                row["name"],
                "yes" if row["ready"] else "no",
                row["age"] or "-",
                row["version"] or "-",
                "+".join(roles) or "-",
                _range(row["terms"].values()),
                _range(row["lags"].values()),
                *([_content(m, seen, row["lags"].values())] if content else []),
                "-" if row["disk"] is None else f"{row['disk']['free_percent']:.0f}% free",
                str(row["restarts"]),
                _state(m),
            ]
        )
    return aligned(rows)


def aligned(rows: t.Sequence[t.Sequence[str]]) -> list[str]:
    """A line a row; every column is as wide as its widest cell."""
    told = [list(map(sanitize_line, row)) for row in rows]
    widths = [max(map(len, column)) for column in zip(*told)]
    lines = []
    for row in told:
        padded = [cell.ljust(width) for cell, width in zip(row, widths)]
        lines.append("  ".join(padded).rstrip())
    return lines


def _content(m: Member, seen: Observation, lags: t.Collection[int | None]) -> str:
    """How a member's records differ from what it should hold: ``same``, ``-2,776``, ``+3``, ``~1``, ``?``.

    Where every log reaches back to its beginning, whoever has applied all of it holds the same.
    """
    found = (seen.content or {}).get(m.ordinal)
    if found is None and set(lags) == {0} and not purged(seen.members):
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


def summary(seen: Observation, verdict: Verdict) -> str:
    """The verdict in one sentence."""
    if verdict.healthy:
        led = []
        for group in verdict.groups:
            leader = _ordinal(seen, group.leader)
            led.append(f"{group.name} led by {leader} in term {group.term}")
        return f"healthy: {len(seen.members)} members, {', '.join(led)}"

    first, *others = verdict.reasons
    more = f" (and {len(others)} more)" if others else ""
    return f"not healthy: {first.code}: {first.message}{more}"


def advice(found: tuple[Reason, ...]) -> list[str]:
    """Each finding, and once for each code what to do next."""
    lines: list[str] = []
    for code in dict.fromkeys(r.code for r in found):
        lines += [f"{code}: {r.message}" for r in found if r.code == code]
        next_step = get_rule(code).next
        if next_step:
            lines.append(f"    next: {next_step}")
    return lines


def _member(m: Member, seen: Observation, verdict: Verdict) -> dict[str, t.Any]:
    raft = m.raft or {}
    leaders = heads(seen, verdict)
    usage = m.claim.usage if m.claim else None

    return {
        "ordinal": m.ordinal,
        "id": m.id,
        "name": _name(m, seen),
        **_pod(m.pod, seen),
        "claim": m.claim.name if m.claim else None,
        "disk": _disk(usage) if isinstance(usage, Usage) else None,
        "roles": {name: v.state for name, v in raft.items() if v.state},
        "terms": {name: v.term for name, v in raft.items()},
        "votes": {name: v.vote for name, v in raft.items()},
        "applied": {name: v.applied for name, v in raft.items()},
        "lags": {name: lag(v, leaders.get(name)) for name, v in raft.items()},
        "content": _records((seen.content or {}).get(m.ordinal)),
    }


def _pod(pod: Pod | None, seen: Observation) -> dict[str, t.Any]:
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
        "age": age(pod.created, seen.at),
        "version": parse_image_tag(pod.image),
        "image": pod.image,
        "revision": pod.revision,
        "node": pod.node,
        "node_ready": node.ready if node else None,
        "restarts": pod.restarts,
        "last_exit": pod.last_exit,
        "uid": pod.uid,
    }


def _records(found: RecordComparison | None) -> dict[str, t.Any] | None:
    if found is None or found.error:
        return None
    return {
        "records": found.record_count,
        "missing": found.missing,
        "surplus": found.surplus,
        "stale": found.stale,
    }


def with_next(r: Reason) -> dict[str, t.Any]:
    """A finding as results have it, with what to do about it."""
    return {**r.row(), "next": get_rule(r.code).next}


def _event(e: Event) -> dict[str, t.Any]:
    return {"object": e.object, "reason": e.reason, "message": e.message, "count": e.count, "at": e.at}


def _disk(u: Usage) -> dict[str, t.Any]:
    return {
        "capacity_bytes": u.capacity,
        "free_bytes": u.free,
        "inodes": u.inodes,
        "inodes_free": u.inodes_free,
        "free_percent": round(u.free_percent, 1),
        "measured": u.measured,
    }


def _rollout(seen: Observation) -> dict[str, t.Any] | None:
    s = seen.set
    if s is None:
        return None
    return {
        "replicas": s.replicas,
        "observed": s.observed,
        "partition": s.partition,
        "current_revision": s.current_revision,
        "update_revision": s.update_revision,
        "image": s.image,
    }


def _name(m: Member, seen: Observation) -> str:
    return f"{seen.set.name}-{m.ordinal}" if seen.set else str(m.ordinal)


def _state(m: Member) -> str:
    if m.pod is None:
        return "waits for its turn"
    if m.pod.terminating:
        return "Terminating"
    if m.pod.ready:
        return "Ready"
    return f"{m.pod.phase}{f' ({m.pod.message})' if m.pod.message else ''}, not Ready"


def _raft(m: Member, verdict: Verdict) -> str:
    if not m.raft:
        return ""

    led = [g.name for g in verdict.groups if g.leader == m.id]
    if led:
        role = f"leads {', '.join(led)}"
    elif any(m.id in g.voters for g in verdict.groups):
        role = "voter"
    else:
        role = "not yet a voter"

    terms = _range(v.term for v in m.raft.values())
    return f", {role}, term {terms}"


def _range(values: t.Iterable[int | None]) -> str:
    known = sorted({-1 if v is None else v for v in values})
    said = ["?" if v < 0 else str(v) for v in known]
    return "/".join(said) or "-"


def _ordinal(seen: Observation, raft_id: int | None) -> int | None:
    return next((m.ordinal for m in seen.members if m.id == raft_id), None)


def age(created: str, now: float) -> str:
    """How long ago that was, in one unit; ``?`` where it cannot be told."""
    since = seconds(created)
    if since is None:
        return "?"
    passed = max(0, int(now - since))
    for size, unit in ((86400, "d"), (3600, "h"), (60, "m")):
        if passed >= 2 * size:
            return f"{passed // size}{unit}"
    return f"{passed}s"
