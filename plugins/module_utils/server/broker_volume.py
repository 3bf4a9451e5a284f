# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the broker's agent and the modules share about the broker's volume. Pure."""

from __future__ import annotations

BROKER_ID = 101  # the node that stores the managed broker's shards
SECOND_OFFSET_GROUP = "offset_1"  # with this raft group, the agent cannot check the consumer offsets
START_KEY = "placement-center-broker-start"  # the raft key with the token of the broker's latest start
# While this raft key has the value HELD, a starting broker does not become Ready.
HOLD_KEY, HELD = "placement-center-broker-hold", "held"
# A duty's problem starts with one of these reason codes if ``status`` must report that code.
SYNC_STALLED, VOLUME_DELETED, VOLUME_FULL = "sync_stalled", "claim_lost", "volume_full"
