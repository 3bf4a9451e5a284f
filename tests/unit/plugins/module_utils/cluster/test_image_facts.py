# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the lists of known releases and the trial records allow for an image."""

from __future__ import annotations

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.image_facts import (
    ROLLBACK,
    UPGRADE,
    ImageFacts,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.annotations import TrialRecord
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.duties import (
    ENGINE_ROLE,
    LOG_HOLD,
    LOST_WRITES,
    SUBSCRIPTIONS,
    TOPIC_REPAIR,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

NO_TRIALS = ImageFacts(PROFILES["v0_4"])
KNOWN, NEW, MIRRORED = "robustmq:v0.4.11", "robustmq:v0.4.12", "mirror/mq:stable"


def list_codes(facts, old, new, allow=False):
    return [error.reason for error in facts.check_version_change([old], new, allow, allow)]


@pytest.mark.parametrize("image", [NEW, MIRRORED, "mq@sha256:" + "a" * 64, "mq:0.1.2", "mq:2027.1.2"])
def test_image_of_an_unknown_release_needs_trial_runs_and_may_run_no_release_specific_script_untested(image):
    assert NO_TRIALS.list_trials(image, [KNOWN]) == [KNOWN, ""]
    assert NO_TRIALS.list_trials(KNOWN, [image]) == [image]
    for duty in (LOG_HOLD, ENGINE_ROLE, SUBSCRIPTIONS, LOST_WRITES, TOPIC_REPAIR):
        assert NO_TRIALS.explain_unusable_duty(image, duty) and NO_TRIALS.can_offer(image, duty), duty


def test_image_needs_no_trial_run_for_a_known_release_or_on_the_contract_profile():
    assert not NO_TRIALS.list_trials(KNOWN, ["robustmq:v0.4.10"])
    assert not ImageFacts(PROFILES["contract"]).list_trials(MIRRORED, [NEW])


def test_duty_that_failed_its_trial_on_an_image_is_unusable_but_other_duties_stay_usable():
    facts = NO_TRIALS.add(TrialRecord("", NEW, failures={LOG_HOLD: "the log was purged"}))
    assert "the log was purged" in facts.explain_unusable_duty(NEW, LOG_HOLD)
    assert not facts.can_offer(NEW, LOG_HOLD) and not facts.explain_unusable_duty(NEW, ENGINE_ROLE)


@pytest.mark.parametrize(
    ("failed", "forward", "backward"),
    [
        ([], [], []),
        ([ROLLBACK], [], ["storage_format_moved"]),
        ([UPGRADE], ["storage_format_moved"], ["version_unknown"]),
    ],
)
def test_image_of_unknown_version_is_allowed_for_upgrade_or_rollback_only_if_that_trial_passed(
    failed, forward, backward
):
    assert list_codes(NO_TRIALS, KNOWN, MIRRORED) == ["version_unknown"]
    facts = NO_TRIALS.add(TrialRecord(KNOWN, MIRRORED, failures=dict.fromkeys(failed, "lost")))
    assert list_codes(facts, KNOWN, MIRRORED) == list_codes(facts, KNOWN, MIRRORED, allow=True) == forward
    assert [error.reason for error in facts.check_image_can_read_data(MIRRORED, KNOWN)] == backward


def test_upgrade_across_a_known_storage_format_change_is_rejected_even_if_the_image_trial_passed():
    facts = NO_TRIALS.add(TrialRecord("robustmq:v0.4.8", NEW))
    assert list_codes(facts, "robustmq:v0.4.8", NEW, allow=True) == ["storage_format_moved"]


@pytest.mark.parametrize("text", ["", "[]", "{", '{"failures": 1}', TrialRecord(KNOWN, NEW).text])
def test_edited_image_trial_annotation_is_ignored_and_removed_from_the_statefulset(text):
    key = TrialRecord(KNOWN, NEW, failures={UPGRADE: "lost"}).key
    statefulset = {"metadata": {"annotations": {key: text, "other": "kept"}}}
    facts = ImageFacts.from_statefulset(NO_TRIALS.profile, statefulset)
    assert facts == NO_TRIALS and facts.build_annotation_patch(statefulset) == {key: None}


def test_image_trial_annotation_is_replaced_when_the_same_tag_is_tested_with_another_digest():
    earlier, later = (TrialRecord(KNOWN, MIRRORED, inputs) for inputs in ("a b", "a c"))
    statefulset = {"metadata": {"annotations": {earlier.key: earlier.text}}}
    facts = ImageFacts.from_statefulset(NO_TRIALS.profile, statefulset)
    assert not facts.add(earlier).build_annotation_patch(statefulset)
    assert facts.add(later).build_annotation_patch(statefulset) == {earlier.key: None, later.key: later.text}
