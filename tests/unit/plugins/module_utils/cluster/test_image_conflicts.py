# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The three results of a trial: a rolling update works, only an offline upgrade does, or data is lost."""

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.image_facts import ImageFacts
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.annotations import TrialRecord
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

OLD, NEW = "robustmq:v0.4.11", "robustmq:main"


def build_facts(*failed_checks):
    return ImageFacts(
        PROFILES["v0_4"], (TrialRecord(OLD, NEW, "", dict.fromkeys(failed_checks, "it exited")),)
    )


def list_codes(facts, running, image):
    errors = [*facts.check_storage_format([running], image), *facts.check_rolling_update([running], image)]
    return [error.reason for error in errors][:1]


@pytest.mark.parametrize(
    ("failed_checks", "forward", "backward"),
    [
        ((), [], []),
        (("rollback",), [], ["storage_format_moved"]),
        (("together",), ["offline_upgrade_needed"], ["offline_upgrade_needed"]),
        (("together", "rollback"), ["offline_upgrade_needed"], ["storage_format_moved"]),
        (("together", "upgrade"), ["storage_format_moved"], []),
    ],
)
def test_only_lost_data_is_reported_as_a_moved_storage_format(failed_checks, forward, backward):
    facts = build_facts(*failed_checks)
    assert (list_codes(facts, OLD, NEW), list_codes(facts, NEW, OLD)) == (forward, backward)


def test_restore_may_start_the_new_image_on_a_backup_of_the_old_one():
    assert not build_facts("together").check_image_can_read_data(OLD, NEW)


def test_broker_that_is_a_release_behind_also_requires_an_offline_upgrade():
    assert build_facts("together").check_rolling_update(["robustmq:v0.4.12"], NEW, [OLD])


def test_members_that_another_tool_has_mixed_may_be_repaired():
    assert not build_facts("together").check_rolling_update([OLD, NEW], OLD)


def test_broker_never_follows_the_members_to_an_image_that_loses_its_messages():
    assert not build_facts("together", "upgrade").explain_conflict(OLD, NEW)
