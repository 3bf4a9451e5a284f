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
from .protocol import MalformedReply, decode_first_string_field, extract_first_message, format_body_excerpt


class ProbeResult(t.NamedTuple):
    """What one question to a member brought: ``ok`` is None where the profile has no such question."""

    ok: bool | None
    reason: str = ""  # stable code when ok is False
    detail: str = ""


@dataclass(frozen=True)
class RaftGroupView:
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
    membership_log_index: int | None = (
        None  # the log entry that says who votes; it holds for good once it is applied
    )
    purged: int | None = None  # up to there its log is gone; None where it reaches back to its beginning
    snapshot: int | None = None  # up to there its newest snapshot goes
    applied_term: int | None = None  # in which the entry was written that it has applied last


NOT_READY_REASONS = {"raft_not_ready", "cluster_disconnected", "storage_error"}
NOT_ALIVE_REASONS = {"process_unresponsive", "critical_threads_dead"}
RAFT_STATES = {"Leader", "Follower", "Learner", "Candidate", "Shutdown"}


def parse_readiness_reply(status: int, body: bytes) -> ProbeResult:
    """``GET /health/ready``: 200 with status ready, or 503 with one of three reasons."""
    return _parse_health_reply(status, body, "ready", 503, NOT_READY_REASONS)


def parse_liveness_reply(status: int, body: bytes) -> ProbeResult:
    """``GET /health/alive``: 200 with status alive, or 500 with one of two reasons."""
    return _parse_health_reply(status, body, "alive", 500, NOT_ALIVE_REASONS)


def _parse_health_reply(
    status: int, body: bytes, good: str, bad_status: int, reasons: set[str]
) -> ProbeResult:
    try:
        said = parse_json(body)
    except ValueError:
        return ProbeResult(False, "garbled", f"HTTP {status}, not JSON: {format_body_excerpt(body)}")

    if not isinstance(said, dict):
        return ProbeResult(False, "garbled", f"HTTP {status}, not an object: {format_body_excerpt(body)}")

    if status == 200 and said.get("status") == good:
        return ProbeResult(True)
    reason = said.get("reason")
    if status == bad_status and isinstance(reason, str) and reason in reasons:
        return ProbeResult(False, reason, f"says so itself (HTTP {status})")
    return ProbeResult(False, "garbled", f"HTTP {status}: {format_body_excerpt(body)}")


def parse_raft_status_reply(
    profile: Profile, status: int, headers: t.Mapping[str, str], body: bytes
) -> dict[str, RaftGroupView]:
    """Raft metrics of one member, by group.

    :raises MalformedReply: the reply is no gRPC-web message with openraft metrics in it.
    """
    if status != 200:
        raise MalformedReply(f"HTTP {status}: {format_body_excerpt(body)}")
    lowered = {name.lower(): value for name, value in headers.items()}
    code = lowered.get("grpc-status", "0")
    words = lowered.get("grpc-message", "")
    if code != "0":
        raise MalformedReply(f"grpc-status {code}: {format_safe_excerpt(words)}")

    try:
        said = parse_json_object(decode_first_string_field(extract_first_message(body)))
    except ValueError as exc:
        raise MalformedReply(f"no JSON object inside the reply: {exc}") from exc

    if profile.single_raft_group_name:
        said = {profile.single_raft_group_name: said}
    if not said or not all(isinstance(metrics, dict) for metrics in said.values()):
        raise MalformedReply("the reply holds no raft group")
    return {str(name): parse_group_metrics(metrics) for name, metrics in said.items()}


def parse_group_metrics(metrics: t.Mapping[str, t.Any]) -> RaftGroupView:
    """openraft 0.9 metrics of one group; a field of the wrong type is unknown."""
    config = _coerce_to_dict(metrics.get("membership_config"))
    membership = _coerce_to_dict(config.get("membership"))
    listed = _coerce_to_dict(membership.get("nodes"))
    nodes = {parse_non_negative_int(number): _coerce_to_dict(node) for number, node in listed.items()}

    voters = membership.get("configs")
    if not isinstance(voters, list):
        voters = []
    state = metrics.get("state")

    return RaftGroupView(
        id=_parse_non_negative_int(metrics.get("id")),
        state=state if isinstance(state, str) and state in RAFT_STATES else None,
        term=_parse_non_negative_int(metrics.get("current_term")),
        leader=_parse_non_negative_int(metrics.get("current_leader")),
        last_log=_parse_non_negative_int(metrics.get("last_log_index")),
        applied=_parse_log_index(metrics.get("last_applied")),
        voters=tuple(_parse_node_ids(ids) for ids in voters if isinstance(ids, list)),
        nodes={i: str(node.get("rpc_addr", "")) for i, node in nodes.items() if i is not None},
        quorum_ack_ms=_parse_non_negative_int(metrics.get("millis_since_quorum_ack")),
        running="Ok" in _coerce_to_dict(metrics.get("running_state")),
        vote=_format_vote(_coerce_to_dict(metrics.get("vote"))),
        membership_log_index=_parse_log_index(config.get("log_id")),
        purged=_parse_log_index(metrics.get("purged")),
        snapshot=_parse_log_index(metrics.get("snapshot")),
        applied_term=_parse_non_negative_int(
            _coerce_to_dict(_coerce_to_dict(metrics.get("last_applied")).get("leader_id")).get("term")
        ),
    )


def _format_vote(vote: dict[str, t.Any]) -> str:
    """``term 3 for 1, committed``; empty where it is unknown."""
    given = _coerce_to_dict(vote.get("leader_id"))
    term = _parse_non_negative_int(given.get("term"))
    voted_for = _parse_non_negative_int(given.get("node_id", given.get("voted_for")))
    if term is None or voted_for is None:
        return ""
    said = f"term {term} for {voted_for}"
    return f"{said}, committed" if vote.get("committed") is True else said


def _parse_non_negative_int(value: object) -> int | None:
    if not isinstance(value, int) or isinstance(value, bool):
        return None
    return value if value >= 0 else None


def _parse_log_index(entry: object) -> int | None:
    """Where a log entry is."""
    return _parse_non_negative_int(_coerce_to_dict(entry).get("index"))


def _coerce_to_dict(value: object) -> dict[str, t.Any]:
    return value if isinstance(value, dict) else {}


def _parse_node_ids(config: list[t.Any]) -> frozenset[int]:
    return frozenset(i for i in map(_parse_non_negative_int, config) if i is not None)
