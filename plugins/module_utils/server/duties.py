# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The names of the agent's duties, and the order in which they prepare a server's start."""

from __future__ import annotations

VOLUME_GUARD = "volume-guard"
LOG_HOLD, ENGINE_ROLE, MEMBER_PROBES = "log-hold", "engine-role", "member-probes"
RECORD_GUARD, MEMBER_SYNC = "record-guard", "member-sync"
FULL_VOLUME, LOST_WRITES, CALL_RELAY = "full-volume", "lost-writes", "call-relay"
INTERNAL_TOPICS, SUBSCRIPTIONS, CRASHED_SESSIONS = "internal-topics", "subscriptions", "crashed-sessions"
MESSAGE_RETENTION, TOPIC_REPAIR, BROKER_PROBE = "message-retention", "topic-repair", "broker-probe"
CERTIFICATE_RENEWAL, SHARED_GROUPS, FAILED_TOPICS = "certificate-renewal", "shared-groups", "failed-topics"

# The guard comes first, because later duties write to the volume.
# The log hold follows the duties that may start a private server.
MEMBER_DUTIES = (VOLUME_GUARD, RECORD_GUARD, MEMBER_SYNC, LOG_HOLD, ENGINE_ROLE, MEMBER_PROBES)
BROKER_DUTIES = (
    VOLUME_GUARD,
    FULL_VOLUME,
    LOST_WRITES,
    CALL_RELAY,
    INTERNAL_TOPICS,
    SUBSCRIPTIONS,
    CRASHED_SESSIONS,
    MESSAGE_RETENTION,
    TOPIC_REPAIR,
    CERTIFICATE_RENEWAL,
    SHARED_GROUPS,
    FAILED_TOPICS,
    BROKER_PROBE,
)
