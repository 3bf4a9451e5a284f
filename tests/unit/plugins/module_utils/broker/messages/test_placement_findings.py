# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What ``status`` reports about topics that are not on the broker."""

from __future__ import annotations

from ansible_collections.robustmq.placement_center.plugins.module_utils.broker.messages import (
    placement_findings,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.engine_role import (
    SYSTEM_TOPICS,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.shards import (
    PROBE_TOPICS,
    Shard,
)

PODS = {1: "pc-1", 2: "pc-2"}


def build_shard(topic, *nodes):
    return Shard(f"{topic}-0", topic, 0, nodes[0], nodes, nodes)


def test_topic_warning_counts_only_topics_whose_single_replica_is_on_a_member():
    harmless = [build_shard("a", 101), build_shard("b", 1, 2), build_shard(PROBE_TOPICS[0], 1)]
    assert not placement_findings.check_topics(harmless, PODS, "")
    (warning,) = placement_findings.check_topics(
        [*harmless, build_shard("$SYS/x", 2), build_shard("stray", 2)], PODS, ""
    )
    assert warning.message.startswith("2 ") and "(pc-2), including stray." in warning.message


def test_status_warning_names_a_system_topic_that_has_no_shard():
    missing, *others = (build_shard(topic, 101) for topic in sorted(SYSTEM_TOPICS))
    assert not placement_findings.check_system_topics([missing, *others])
    assert missing.topic in placement_findings.check_system_topics(others)[0].message
