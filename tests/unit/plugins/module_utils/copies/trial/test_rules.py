# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""How the result of an image trial decides whether the image may be used."""

from __future__ import annotations

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.image_facts import ImageFacts
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.trial import rules
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.annotations import TrialRecord
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import duties
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

IMAGE = "mq:next"
ALL_FAILED = ImageFacts(
    PROFILES["v0_4"], (TrialRecord("", IMAGE, "", dict.fromkeys(rules.PROTECTIONS, "it broke")),)
)


@pytest.mark.parametrize(
    ("duty", "variable"),
    [
        (duties.LOG_HOLD, "pc_log_hold"),
        (duties.ENGINE_ROLE, "pc_messages_on_broker"),
        (duties.MEMBER_PROBES, "pc_probes"),
        (duties.MESSAGE_RETENTION, "pc_broker_message_retention"),
        (duties.SUBSCRIPTIONS, "pc_allow_unknown_version"),
    ],
)
def test_allow_unknown_version_waives_a_duty_failure_in_the_image_trial_only_if_the_hint_says_so(
    duty, variable
):
    (error,) = rules.check_protections(ALL_FAILED, IMAGE, [duty], allow_unknown_version=False)
    assert variable in error.hint and "it broke" in str(error)
    is_allowed = not rules.check_protections(ALL_FAILED, IMAGE, [duty], allow_unknown_version=True)
    assert is_allowed == (variable == "pc_allow_unknown_version")


def test_image_on_which_all_duties_failed_is_accepted_if_the_cluster_uses_none_of_them():
    assert not rules.check_protections(ALL_FAILED, IMAGE, [], allow_unknown_version=False)


@pytest.mark.parametrize(
    "runs, recorded",
    [
        ([""], ""),
        (["a", ""], ""),
        (["a", "a"], "a"),
        (["ab", "b"], "b"),
        (["a", "b", ""], ""),
        (["a", "b", "b"], "b"),
    ],
)
def test_only_a_check_that_fails_again_on_new_pods_is_recorded(runs, recorded):
    """Each run has one letter for each check that fails."""
    results, lines = iter(runs), []
    failures = rules.confirm_failures(lambda: dict.fromkeys(next(results), "it was slow"), lines.append)
    assert ("".join(failures), len(lines), next(results, None)) == (recorded, len(runs) - 1, None)
