# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides which member gets a call of the broker, and whether the call is sent again. Pure."""

from __future__ import annotations

import functools
import re
import typing as t
from collections.abc import Mapping

from ...server.engine_role import ROLE, Registration
from ...server.metrics import has_quorum
from .raft_status import DATA, METADATA, OFFSET, Status

INTERNAL, UNAVAILABLE = "13", "14"  # the gRPC statuses of a rejection, and of a call without an answer
_RECENT_SECONDS = 10.0
_READ = re.compile("List|Get|Exists|Search|ClusterStatus|NodeList")
_DATA_RECORD = re.compile("Session|Topic(?!Rewrite)|ShareGroup|NatsSubscribe|Mail|Agent")
# What a member answers while it starts, stops or follows. It may have stored the write all the same.
_TEMPORARY = re.compile(
    "global sender is not initialized|Failed to send to global channel|forward request to"
    "|not currently the raft leader|raft stopped"
)


class Demand(t.NamedTuple):
    """What a call needs of a member."""

    group: str
    needs_leader: bool


@functools.lru_cache(maxsize=256)
def classify(path: str) -> Demand:
    """Return the demand of a gRPC method."""
    method = path.rpartition("/")[2]
    group = OFFSET if "Offset" in method else DATA if _DATA_RECORD.search(method) else METADATA
    return Demand(group, not _READ.match(method))


def choose_member(demand: Demand, statuses: Mapping[str, Status], known_applied: int | None) -> str | None:
    """Return the address of the member that gets a call; None if the call must wait.

    The leader gets every call. Without a leader, a read goes to a member that has applied the longest log of
    a majority, because that log has every acknowledged write.

    :param statuses: of the members that answer, by address.
    :param known_applied: None until the members have had time to return. Then the highest index that any
        member was seen to have applied, and a read no longer needs a majority.
    """
    views = {
        address: view
        for address, status in statuses.items()
        if (view := status.get(demand.group)) and view.running and view.voters
    }
    # A member that is cut off from its leader raises its own term in vain.
    term = max((view.term or 0 for view in views.values() if view.leader is not None), default=0)
    leaders = [address for address, view in views.items() if view.state == "Leader" and view.term == term]
    if leaders:  # a member that has bootstrapped alone also leads
        return max(leaders, key=lambda address: len(views[address].nodes))
    if demand.needs_leader or not views:
        return None
    best = max(views, key=lambda address: views[address].applied or 0)
    applied = views[best].applied or 0
    if known_applied is not None:
        return best if applied >= known_applied else None
    is_complete = all((view.last_log or 0) <= applied for view in views.values())
    answering = {view.id for view in views.values() if view.id is not None}
    return best if is_complete and has_quorum(views[best].voters, answering) else None


def has_finished_starting(member: Registration, now: float) -> bool:
    """Return whether a restarted member has registered again, and no longer offers to store topics."""
    return ROLE not in member.roles and now - member.registered_at < _RECENT_SECONDS


def is_temporary(code: str, error: str, request: bytes) -> bool:
    """Return whether a gRPC status asks for another attempt. Its message can quote a client's text."""
    return code == UNAVAILABLE or any(each[0].encode() not in request for each in _TEMPORARY.finditer(error))


def find_redirect(error: str) -> str:
    """Return the leader's address in a follower's error message; empty if it names none."""
    match = re.search(r'forward request to.*rpc_addr: \\?"([^"\\]+)', error)
    return match[1] if match else ""
