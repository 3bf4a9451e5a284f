# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A backup of members that differ counts for nothing, displaces nothing, and restores one side's records."""

from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.backups import (
    catalog,
    differences,
    file_lists,
    manifests,
    retention,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import BadInput, Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health import evaluation
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.backup import plan
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.status import protection
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.manifest import (
    Difference,
    Lineage,
    ShardGroup,
    ShardSummary,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.manifest_schemas import (
    to_stored_fields,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.content import RecordComparison
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import SNAPSHOT_EMPTY

from tests.compatibility.recordings import load_manifest
from tests.support.manifests import ReadableBackup, store_fields

from ..cluster.test_content import EQUAL_RECORDS, build_compared_members
from ..cluster.test_evaluation import LIMITS

KEYS = (b"k" * 32,)
AGREED, _ROW = load_manifest("5c305314/v0_4", "backup")
DIFFERED = replace(AGREED, difference=Difference(("Pod 3 has 1 more.",), (1, 2, 3)))
OTHER_ORDINAL = next(each for each in (1, 2, 3) if each != AGREED.source.ordinal)


def store(manifest):
    return store_fields(to_stored_fields(manifest), KEYS[0])


@pytest.mark.parametrize("keys", [KEYS, None], ids=["with the key", "without a key"])
def test_backup_satisfies_no_age_limit(keys):
    now = catalog.parse_datetime(DIFFERED.created).timestamp()
    row = catalog.build_backup_row(store(DIFFERED), keys, now)
    assert row["reason"] == ("members_differed" if keys else "signature_unknown")
    assert [each.reason for each in catalog.check_backup_freshness([row], 24, 0, now)] == ["backup_too_old"]
    assert protection.find_last_successes([store(DIFFERED)], keys).backup is None
    assert protection.find_last_successes([store(AGREED)], keys).backup is not None


@pytest.mark.parametrize(
    "history, keep_last, expired",
    [
        ("GDDD", 1, []),
        ("GGDDDDD", 1, [3, 4]),
        ("DDDD", 0, [1]),
        ("GDG", 0, []),
        ("GDG", 1, [1]),
        ("GDGG", 1, [1, 2, 3]),
        ("GGDG", 2, [1]),
    ],
)
def test_retention_keeps_the_newest_three_and_lets_none_displace_a_good_backup(history, keep_last, expired):
    """A history has one letter per backup, oldest first: G for a good one, D if the members differed."""
    taken = [
        replace(AGREED if letter == "G" else DIFFERED, id=str(n), lineage=Lineage("1", False, n))
        for n, letter in enumerate(history, 1)
    ]
    policy = catalog.RetentionPolicy(keep_last)
    found, warnings = retention.select_expired_backups(
        list(map(ReadableBackup, taken[::-1])), taken[-1], policy
    )
    assert (sorted(int(each.id) for each in found), warnings) == (expired, [])


@pytest.mark.parametrize(
    "differing, source",
    [
        ({3: RecordComparison(100, surplus=1)}, 2),
        ({2: RecordComparison(100, 5), 3: RecordComparison(100, 1)}, 1),
        ({1: RecordComparison(100, 9), 2: RecordComparison(100, 1), 3: RecordComparison(100, stale=4)}, 2),
        (dict.fromkeys((1, 2, 3), RecordComparison(error="timeout")), 3),
    ],
)
def test_cold_backup_becomes_a_live_copy_whose_main_source_is_the_least_damaged_member(differing, source):
    observation = build_compared_members(SNAPSHOT_EMPTY, EQUAL_RECORDS | differing)
    state = observation, evaluation.evaluate_health(observation, LIMITS), LIMITS
    cold = plan.BackupOptions("restic", "cold", ordinal=None, allow_small=False)
    assert differences.is_caused_by_difference(plan.choose_source_member(*state, cold).to_error(), True)
    options = cold.accept_difference("They differ.")
    assert (options.source, plan.choose_source_member(*state, options).ordinal) == ("live", source)


@pytest.mark.parametrize("code, has_differing_members", [("not_safe_to_stop", False), ("no_leader", True)])
def test_other_refusals_copy_nothing(code, has_differing_members):
    assert not differences.is_caused_by_difference(Refused(code, ""), has_differing_members)


def test_restore_gives_the_selected_members_copy_to_all_and_names_the_shards_that_this_loses():
    shards = ShardSummary(tuple(ShardGroup(node, 1, 1, ("t",), "") for node in (1, 2, 3, 101)), ())
    selected = differences.select_records_of_member(replace(DIFFERED, shards=shards), OTHER_ORDINAL)
    sources = [selected.find_volume_for_member(each).source.id for each in (1, 2, 3, 101)]
    assert sources == [OTHER_ORDINAL] * 3 + [101] and store(selected).is_readable
    assert [each.node for each in selected.shards.covered] == [OTHER_ORDINAL, 101]
    assert selected.omits_member_messages and not selected.record_digest


def test_only_a_verified_copy_can_be_selected_and_other_backups_ignore_the_choice():
    only_main = replace(AGREED, difference=Difference((), (AGREED.source.ordinal,)))
    for manifest, ordinal in ((only_main, OTHER_ORDINAL), (DIFFERED, 101), (DIFFERED, 7)):
        with pytest.raises(BadInput):
            differences.select_records_of_member(manifest, ordinal)
    assert differences.select_records_of_member(AGREED, 7) == AGREED


def test_manifest_with_many_files_stays_marked(monkeypatch):
    monkeypatch.setattr(file_lists, "MAX_MANIFEST_BYTES", 1)
    shortened = file_lists.shorten_file_lists(DIFFERED, ())
    assert shortened.unlisted and shortened.difference
    assert manifests.read_broker_settings(shortened) == manifests.read_broker_settings(AGREED)


@pytest.mark.parametrize("difference", [None, {}, {"findings": [], "restorable": ["1"]}])
def test_unsigned_manifest_with_a_malformed_difference_is_damaged(difference):
    backup = store_fields(to_stored_fields(DIFFERED) | {"schema": 5, "difference": difference}, KEYS[0])
    assert catalog.find_problem_code(backup, None) == "manifest_damaged"
