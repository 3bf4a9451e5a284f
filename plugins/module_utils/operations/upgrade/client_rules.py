# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides what the client probe's status means for a rolling update. Pure."""

from __future__ import annotations

import hashlib
import typing as t

from ...cluster.model import Reason
from ...engine.clients.model import NoBrokerRegistered, ProbeStatus, ProbeUnusable

FIRST_MESSAGE_TIMEOUT_SECONDS = 20.0
FIRST_CONNECTION_TIMEOUT_SECONDS = 5.0  # a failed connection is retried for this long
ROLLBACK_START_TIMEOUT_SECONDS = 10.0


class ClientCheck(t.NamedTuple):
    """Whether the update must wait for MQTT clients. The default lets the update continue."""

    wait_reason: Reason | None = None
    # False: the wait ends by itself, and the update then continues without the probe.
    is_required: bool = False


NO_CLIENT_WAIT = ClientCheck()


def check_clients(
    status: ProbeStatus, has_flowed: bool, was_flowing_earlier: bool, rollback_seconds: float | None
) -> ClientCheck | None:
    """Return what the update must wait for, or None if it must continue without measuring clients.

    :param has_flowed: messages have flowed in this run.
    :param was_flowing_earlier: messages flowed in an earlier run of the same update.
    :param rollback_seconds: how long the probe has run in a rollback; None in any other operation.
    """
    if not status.problem or (has_flowed and rollback_seconds is not None):
        return NO_CLIENT_WAIT
    if isinstance(status.failure, ProbeUnusable) and not has_flowed:
        return None
    if rollback_seconds is None and (has_flowed or was_flowing_earlier):
        message = f"MQTT messages flowed before the first restart, and do not flow now. {status.problem}"
        return ClientCheck(Reason("clients_stalled", message), is_required=True)

    timeout_seconds = FIRST_CONNECTION_TIMEOUT_SECONDS if status.failure else FIRST_MESSAGE_TIMEOUT_SECONDS
    if (
        isinstance(status.failure, NoBrokerRegistered)
        or status.seconds_since_progress >= timeout_seconds
        or (rollback_seconds or 0.0) >= ROLLBACK_START_TIMEOUT_SECONDS
    ):
        return None
    return ClientCheck(Reason("starting", "A test client is checking whether MQTT messages flow."))


def build_flow_marker(template_digest: str, restart_annotation: str) -> str:
    """Return the annotation value that identifies one update in all of its runs.

    Another template or another restart may be the repair for stalled clients, so it gets another value.
    """
    scope = restart_annotation.partition(" ")[0]  # the pod UIDs that follow change when a run resumes
    return hashlib.sha256(f"{template_digest} {scope}".encode()).hexdigest()[:16]


def compute_publish_interval_seconds(topic_count: int, probe_writes_per_second: float) -> float:
    """Return the time between two messages to one topic: one second, unless members are down for long.

    Each delivery is a raft write that a stopped member misses. The topics that still work may cause
    twice as many writes as the write probe.
    """
    return max(1.0, topic_count / (2 * probe_writes_per_second))
