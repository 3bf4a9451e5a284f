# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parsing of a member's health and raft status replies. This module does no I/O.

Any input produces either a parsed result or a described failure, never an unexpected exception.
"""

from __future__ import annotations

import typing as t
from collections.abc import Mapping
from collections.abc import Set as AbstractSet
from dataclasses import dataclass

from ..base.redact import format_safe_excerpt
from ..base.untrusted import parse_json, parse_json_object, parse_non_negative_int
from .profiles import Profile
from .protocol import MalformedReply, decode_first_string_field, extract_first_message, format_body_excerpt


class ProbeResult(t.NamedTuple):
    """The result of one request to a member. ``ok`` is None if this server version lacks the endpoint."""

    ok: bool | None
    reason: str = ""  # the reason code, if ok is False
    detail: str = ""


@dataclass(frozen=True)
class RaftGroupView:
    """One member's status in one raft group, from its openraft metrics. None means unknown, not zero."""

    id: int | None
    state: str | None  # Leader, Follower, Learner, Candidate
    term: int | None
    leader: int | None  # raft id of the leader, according to this member
    last_log: int | None  # index of the last log entry
    applied: int | None  # index of the last applied entry
    voters: tuple[frozenset[int], ...]  # one set of raft ids, or two during a membership change
    nodes: Mapping[int, str]  # raft id -> address of every known node, including learners
    quorum_ack_ms: int | None  # time since a quorum last acknowledged the leader; only a leader reports it
    running: bool
    vote: str = ""  # the term, the raft id that the member voted for, and whether the vote is committed
    # Index of the log entry that defines the voters. That membership is final once the entry is applied.
    membership_log_index: int | None = None
    purged: int | None = None  # index of the last purged log entry; None if the log is complete
    snapshot: int | None = None  # last index that the newest raft snapshot covers
    applied_term: int | None = None  # the term in which the last applied entry was written


def has_quorum(voter_sets: tuple[frozenset[int], ...], available_ids: set[int]) -> bool:
    """Return whether the available members are a majority of every voter set; False if no set is known.

    Raft has two voter sets during a membership change.
    """
    return bool(voter_sets) and all(has_majority(voters, available_ids) for voters in voter_sets)


def has_majority(voters: frozenset[int], available_ids: AbstractSet[int]) -> bool:
    return len(voters & available_ids) > len(voters) // 2


NOT_READY_REASONS = {"raft_not_ready", "cluster_disconnected", "storage_error"}
NOT_ALIVE_REASONS = {"process_unresponsive", "critical_threads_dead"}
RAFT_STATES = {"Leader", "Follower", "Learner", "Candidate", "Shutdown"}


def parse_readiness_reply(status: int, body: bytes) -> ProbeResult:
    """Parse the reply to ``GET /health/ready``.

    A ready member answers HTTP 200. An unready member answers HTTP 503 with one of ``NOT_READY_REASONS``.
    """
    return _parse_health_reply(status, body, "ready", 503, NOT_READY_REASONS)


def parse_liveness_reply(status: int, body: bytes) -> ProbeResult:
    """Parse the reply to ``GET /health/alive``.

    A live member answers HTTP 200. A failing member answers HTTP 500 with one of ``NOT_ALIVE_REASONS``.
    """
    return _parse_health_reply(status, body, "alive", 500, NOT_ALIVE_REASONS)


def _parse_health_reply(
    status: int, body: bytes, healthy_status: str, unhealthy_http_status: int, known_reasons: set[str]
) -> ProbeResult:
    try:
        payload = parse_json(body)
    except ValueError:
        return ProbeResult(
            False,
            "garbled",
            f"The health endpoint's reply (HTTP {status}) is not JSON: {format_body_excerpt(body)}.",
        )

    if not isinstance(payload, dict):
        return ProbeResult(
            False,
            "garbled",
            f"The health endpoint's reply (HTTP {status}) is not a JSON object: {format_body_excerpt(body)}.",
        )

    if status == 200 and payload.get("status") == healthy_status:
        return ProbeResult(True)
    reason = payload.get("reason")
    if status == unhealthy_http_status and isinstance(reason, str) and reason in known_reasons:
        return ProbeResult(False, reason, f"The member's health endpoint reports {reason} (HTTP {status}).")
    return ProbeResult(
        False,
        "garbled",
        f"The health endpoint's reply (HTTP {status}) has unexpected content: {format_body_excerpt(body)}.",
    )


def parse_raft_status_reply(
    profile: Profile, status: int, headers: Mapping[str, str], body: bytes
) -> dict[str, RaftGroupView]:
    """Return one member's raft status, by raft group.

    :raises MalformedReply: the reply is not a gRPC-web message that contains openraft metrics.
    """
    if status != 200:
        raise MalformedReply(f"The member answered with HTTP {status}: {format_body_excerpt(body)}.")
    lowercase_headers = {name.lower(): value for name, value in headers.items()}
    code = lowercase_headers.get("grpc-status", "0")
    grpc_message = lowercase_headers.get("grpc-message", "")
    if code != "0":
        raise MalformedReply(
            f"The member answered with grpc-status {code}: {format_safe_excerpt(grpc_message)}"
        )

    try:
        payload = parse_json_object(decode_first_string_field(extract_first_message(body)))
    except ValueError as exc:
        raise MalformedReply(f"The member's reply contains no JSON object: {exc}") from exc

    if profile.single_raft_group_name:
        payload = {profile.single_raft_group_name: payload}
    if not payload or not all(isinstance(metrics, dict) for metrics in payload.values()):
        raise MalformedReply("The member's reply contains no raft group.")
    return {str(name): parse_raft_group_metrics(metrics) for name, metrics in payload.items()}


def parse_raft_group_metrics(metrics: Mapping[str, t.Any]) -> RaftGroupView:
    """Parse the openraft 0.9 metrics of one raft group. A field of the wrong type counts as unknown."""
    config = _coerce_to_dict(metrics.get("membership_config"))
    membership = _coerce_to_dict(config.get("membership"))
    raw_nodes = _coerce_to_dict(membership.get("nodes"))
    nodes = {parse_non_negative_int(raw_id): _coerce_to_dict(node) for raw_id, node in raw_nodes.items()}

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
        nodes={
            node_id: str(node.get("rpc_addr", "")) for node_id, node in nodes.items() if node_id is not None
        },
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
    """Return a raft vote as text, such as ``term 3 for 1, committed``. Empty if the vote is unknown."""
    leader_id = _coerce_to_dict(vote.get("leader_id"))
    term = _parse_non_negative_int(leader_id.get("term"))
    voted_for = _parse_non_negative_int(leader_id.get("node_id", leader_id.get("voted_for")))
    if term is None or voted_for is None:
        return ""
    text = f"term {term} for {voted_for}"
    return f"{text}, committed" if vote.get("committed") is True else text


def _parse_non_negative_int(value: object) -> int | None:
    if not isinstance(value, int) or isinstance(value, bool):
        return None
    return value if value >= 0 else None


def _parse_log_index(log_id: object) -> int | None:
    """Return the index in an openraft log id, or None if it has none."""
    return _parse_non_negative_int(_coerce_to_dict(log_id).get("index"))


def _coerce_to_dict(value: object) -> dict[str, t.Any]:
    return value if isinstance(value, dict) else {}


def _parse_node_ids(raw_ids: list[t.Any]) -> frozenset[int]:
    return frozenset(node_id for node_id in map(_parse_non_negative_int, raw_ids) if node_id is not None)
