# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A member's bytes into the model. Pure: whatever arrives, the end is a view or a reason, never a
traceback.
"""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from ..redact import format_safe_excerpt
from ..untrusted import parse_json, parse_json_object, parse_non_negative_int
from .profiles import Profile
from .protocol import MalformedReply, excerpt, first_string, message


class Answer(t.NamedTuple):
    """What one question to a member brought: ``ok`` is None where the profile has no such question."""

    ok: bool | None
    reason: str = ""  # stable code when ok is False
    detail: str = ""


@dataclass(frozen=True)
class GroupView:
    """What one member says of one raft group (openraft metrics); None is unknown, which is not zero."""

    id: int | None
    state: str | None  # Leader, Follower, Learner, Candidate
    term: int | None
    leader: int | None  # whom it names
    last_log: int | None
    applied: int | None
    voters: tuple[frozenset[int], ...]  # one set, two while a membership changes
    nodes: t.Mapping[int, str]  # every known node, learners too, and its address
    quorum_ack_ms: int | None  # only a leader knows
    running: bool
    vote: str = ""  # term, whom it voted for, committed or not
    members_at: int | None = None  # the log entry that says who votes; it holds for good once it is applied
    purged: int | None = None  # up to there its log is gone; None where it reaches back to its beginning
    snapshot: int | None = None  # up to there its newest snapshot goes
    applied_term: int | None = None  # in which the entry was written that it has applied last


NOT_READY = {"raft_not_ready", "cluster_disconnected", "storage_error"}
DEAD = {"process_unresponsive", "critical_threads_dead"}
STATES = {"Leader", "Follower", "Learner", "Candidate", "Shutdown"}


def ready(status: int, body: bytes) -> Answer:
    """``GET /health/ready``: 200 with status ready, or 503 with one of three reasons."""
    return _judged(status, body, "ready", 503, NOT_READY)


def alive(status: int, body: bytes) -> Answer:
    """``GET /health/alive``: 200 with status alive, or 500 with one of two reasons."""
    return _judged(status, body, "alive", 500, DEAD)


def _judged(status: int, body: bytes, good: str, bad_status: int, reasons: set[str]) -> Answer:
    try:
        said = parse_json(body)
    except ValueError:
        return Answer(False, "garbled", f"HTTP {status}, not JSON: {excerpt(body)}")

    if not isinstance(said, dict):
        return Answer(False, "garbled", f"HTTP {status}, not an object: {excerpt(body)}")

    if status == 200 and said.get("status") == good:
        return Answer(True)
    reason = said.get("reason")
    if status == bad_status and isinstance(reason, str) and reason in reasons:
        return Answer(False, reason, f"says so itself (HTTP {status})")
    return Answer(False, "garbled", f"HTTP {status}: {excerpt(body)}")


def groups(profile: Profile, status: int, headers: t.Mapping[str, str], body: bytes) -> dict[str, GroupView]:
    """Raft metrics of one member, by group.

    :raises MalformedReply: the reply is no gRPC-web message with openraft metrics in it.
    """
    if status != 200:
        raise MalformedReply(f"HTTP {status}: {excerpt(body)}")
    lowered = {name.lower(): value for name, value in headers.items()}
    code = lowered.get("grpc-status", "0")
    words = lowered.get("grpc-message", "")
    if code != "0":
        raise MalformedReply(f"grpc-status {code}: {format_safe_excerpt(words)}")

    try:
        said = parse_json_object(first_string(message(body)))
    except ValueError as exc:
        raise MalformedReply(f"no JSON object inside the reply: {exc}") from exc

    if profile.single_group:
        said = {profile.single_group: said}
    if not said or not all(isinstance(metrics, dict) for metrics in said.values()):
        raise MalformedReply("the reply holds no raft group")
    return {str(name): view(metrics) for name, metrics in said.items()}


def view(metrics: t.Mapping[str, t.Any]) -> GroupView:
    """openraft 0.9 metrics of one group; a field of the wrong type is unknown."""
    config = _dict(metrics.get("membership_config"))
    membership = _dict(config.get("membership"))
    listed = _dict(membership.get("nodes"))
    nodes = {parse_non_negative_int(number): _dict(node) for number, node in listed.items()}

    voters = membership.get("configs")
    if not isinstance(voters, list):
        voters = []
    state = metrics.get("state")

    return GroupView(
        id=_int(metrics.get("id")),
        state=state if isinstance(state, str) and state in STATES else None,
        term=_int(metrics.get("current_term")),
        leader=_int(metrics.get("current_leader")),
        last_log=_int(metrics.get("last_log_index")),
        applied=_index(metrics.get("last_applied")),
        voters=tuple(_ids(ids) for ids in voters if isinstance(ids, list)),
        nodes={i: str(node.get("rpc_addr", "")) for i, node in nodes.items() if i is not None},
        quorum_ack_ms=_int(metrics.get("millis_since_quorum_ack")),
        running="Ok" in _dict(metrics.get("running_state")),
        vote=_vote(_dict(metrics.get("vote"))),
        members_at=_index(config.get("log_id")),
        purged=_index(metrics.get("purged")),
        snapshot=_index(metrics.get("snapshot")),
        applied_term=_int(_dict(_dict(metrics.get("last_applied")).get("leader_id")).get("term")),
    )


def _vote(vote: dict[str, t.Any]) -> str:
    """``term 3 for 1, committed``; empty where it is unknown."""
    given = _dict(vote.get("leader_id"))
    term = _int(given.get("term"))
    voted_for = _int(given.get("node_id", given.get("voted_for")))
    if term is None or voted_for is None:
        return ""
    said = f"term {term} for {voted_for}"
    return f"{said}, committed" if vote.get("committed") is True else said


def _int(value: object) -> int | None:
    if not isinstance(value, int) or isinstance(value, bool):
        return None
    return value if value >= 0 else None


def _index(entry: object) -> int | None:
    """Where a log entry is."""
    return _int(_dict(entry).get("index"))


def _dict(value: object) -> dict[str, t.Any]:
    return value if isinstance(value, dict) else {}


def _ids(config: list[t.Any]) -> frozenset[int]:
    return frozenset(i for i in map(_int, config) if i is not None)
