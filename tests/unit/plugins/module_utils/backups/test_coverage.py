# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which shards a backup reports as covered."""

from __future__ import annotations

import json

from ansible_collections.robustmq.placement_center.plugins.module_utils.backups import coverage
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.untrusted import read_record
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.formats import to_json_value
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.manifest import ShardSummary
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.signed_manifest import (
    MAX_ANNOTATION_BYTES,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.shards import Shard


def build_shard(topic, leader, *followers, **details):
    return Shard(f"{topic}-0", topic, 0, leader, (leader, *followers), (leader, *followers), **details)


def test_backup_reports_a_shard_as_covered_only_if_its_leader_is_restored_from_its_own_volume():
    shards = [
        build_shard("kept", 1, 2),
        build_shard("borrowed", 2, 1),
        build_shard("far", 101, 1),
        build_shard("ram", 1, in_memory=True),
    ]
    summary = coverage.summarize_shard_coverage(shards, member_ids={1, 2, 3}, ids_with_own_copy={1, 3})
    assert [row.topics for row in summary.covered] == [("kept",)]
    assert {row.topics[0]: row.reason for row in summary.not_covered} == {
        "borrowed": "no_own_copy",
        "far": "on_broker",
        "ram": "in_memory",
    }
    assert (
        read_record(ShardSummary, to_json_value(summary)) == summary
        and len(coverage.describe_uncovered_shards(summary)) == 3
    )


def test_shard_summary_of_20000_long_topic_names_counts_all_topics_and_fits_in_a_backup_manifest():
    shards = [build_shard(f"{number}/\x1b[2J\n{'x' * 500}", number % 5) for number in range(20_000)]
    summary = coverage.summarize_shard_coverage(shards, {1, 2, 3}, {1, 2, 3})
    assert sum(row.topic_count for row in (*summary.covered, *summary.not_covered)) == 20_000
    assert len(json.dumps(to_json_value(summary))) < MAX_ANNOTATION_BYTES / 4
    assert all(
        line.isprintable() and len(line) < 1200 for line in coverage.describe_uncovered_shards(summary)
    )
