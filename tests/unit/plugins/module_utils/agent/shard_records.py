# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the records of a ``ListShard`` reply."""

import struct

from tests.integration.support.members.broker_records import NO, YES, encode_bincode

WEEK_SECONDS = 604800


def build_shard(
    topic,
    seconds=WEEK_SECONDS,
    status=0,
    replicas=1,
    limits=NO + YES + bytes(8),
    is_system=NO,
    name="id-0",
    at=100,
):
    settings = struct.pack("<6I", 0, 0, 0, status, replicas, 2) + limits + struct.pack("<QI", seconds, 1)
    return encode_bincode(f"uid-{hash(topic)}", name, topic, settings, is_system, "", at)
