# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The long run chooses its events by the seed, and counts every failure that it cannot justify."""

import itertools

import pytest

from tests.bench.long_run_tally import Tally, choose_events
from tests.integration.support.cluster import Object, PlaybookResult

NAMES = list("abcdefgh")


def fail(**result: object) -> PlaybookResult:
    return PlaybookResult(2, "", [{"failed": True, **result}])


def warn(*concerns: Object | str) -> PlaybookResult:
    return PlaybookResult(0, "", [{"concerns": list(concerns)}])


def test_each_round_has_every_event_once_in_an_order_that_only_the_seed_decides() -> None:
    events = list(choose_events(NAMES, 1, rounds=2))
    assert sorted(events[:8]) == sorted(events[8:]) == NAMES and events[:8] != events[8:]
    assert events == list(choose_events(NAMES[::-1], 1, rounds=2)) != list(choose_events(NAMES, 2, rounds=2))
    assert list(itertools.islice(choose_events(NAMES, 1, rounds=None), 100))[:16] == events


def test_failed_status_is_an_alarm_with_all_its_reason_codes_and_its_output() -> None:
    tally = Tally()
    tally.record_playbook("status", warn(), "1.log")
    tally.record_playbook("status", fail(reason="no_leader", reasons=[{"code": "lagging"}]), "2.log")
    assert tally.failed_status == [("status: lagging, no_leader", "2.log")]
    assert (tally.status_runs, tally.alarm_count) == (2, 1)
    assert any("lagging, no_leader (2.log)" in line for line in tally.format_counts())
    tally.confirm_failed_status()
    assert (tally.alarm_count, len(tally.true_alarms)) == (0, 1)


@pytest.mark.parametrize(
    "run, true_code, alarms",
    [
        (fail(reason="messages_at_risk"), "messages_at_risk", 0),
        (fail(reason="messages_at_risk"), "", 1),
        (fail(reason="messages_at_risk", refusals=[{"reason": "content_surplus"}]), "messages_at_risk", 1),
        (fail(), "", 1),
    ],
)
def test_refusal_is_an_alarm_unless_its_only_cause_was_confirmed(
    run: PlaybookResult, true_code: str, alarms: int
) -> None:
    tally = Tally()
    tally.record_playbook("scale", run, "1.log", true_code)
    assert (tally.alarm_count, len(tally.true_alarms)) == (alarms, 1 - alarms)


def test_warning_is_new_if_the_first_status_lacked_it_and_is_logged_once() -> None:
    tally, old, new = Tally(), {"code": "old", "message": "Old."}, {"code": "new", "message": "New."}
    runs = [warn(old), warn(old, new, "Member 1 is slow."), warn(new, "Member 2 is slow.")]
    assert [len(tally.record_playbook("status", run, "log")) for run in runs] == [0, 2, 0]
    assert {name: len(each) for name, each in tally.new_warnings.items()} == {"new": 2, "Member is slow.": 2}
    assert not tally.alarm_count
