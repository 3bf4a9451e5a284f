# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A lost message is within a limit only if that limit's cause was observed at the message's time."""

import pytest

from tests.real.support import losses
from tests.real.support.device_log import DeviceLog
from tests.real.support.losses import Evidence, Period, account_for
from tests.real.support.outage_watch import has_leaders
from tests.real.support.sensor_log import Reading

ALWAYS = Period(0)
EVIDENCE = Evidence(
    member_outages=[Period(100, 130)],
    failed_writes=[Period(170, 173)],
    power_cuts=[200],
    restores=[Period(300, 350)],
    crashes={"inbox": [Period(400, 430)]},
)


@pytest.mark.parametrize(
    "topic, is_mqtt5, sent_at, acknowledged_at, cause",
    [
        ("new", False, 110, 111, losses.NEW_TOPIC),
        ("new", False, 99, 131, losses.NEW_TOPIC),
        ("new", False, 98, 99, ""),
        ("new", False, 131, 132, ""),
        ("new", True, 110, 111, ""),
        ("old", False, 110, 111, ""),
        ("new", False, 171, 172, losses.FAILED_FIRST_WRITE),
        ("new", False, 174, 175, ""),
        ("new", False, 174, 179.1, losses.FAILED_FIRST_WRITE),
        ("new", False, 174, 190, ""),
        ("new", True, 171, 172, ""),
        ("old", False, 171, 172, ""),
        ("old", True, 199.8, 199.9, losses.POWER_LOSS),
        ("old", True, 199.9, 200.1, losses.POWER_LOSS),
        ("old", True, 199.6, 199.7, ""),
        ("old", True, 199.9, 230, ""),  # sent again, and acknowledged by the next broker
        ("old", True, 200.1, 200.2, ""),
        ("old", True, 320, 321, losses.RESTORE),
        ("old", True, 298, 299, ""),
        ("old", True, 349, 380, ""),
        ("inbox", True, 410, 411, losses.CRASHED_SUBSCRIBER),
        ("inbox", True, 398, 399, ""),
        ("inbox", True, 431, 432, ""),
        ("old", True, 410, 411, ""),
        ("inbox", True, 128, 129, ""),
        ("inbox", True, 63, 64, ""),
        ("inbox", True, 160, 161, ""),
    ],
)
def test_cause_explains_only_a_loss_that_meets_all_its_conditions(
    topic: str, is_mqtt5: bool, sent_at: float, acknowledged_at: float, cause: str
) -> None:
    lost = Reading(topic, sent_at, acknowledged_at, is_mqtt5=is_mqtt5)
    account = account_for([Reading("old", 1, 2, delivered_at=[3]), lost], Period(50), EVIDENCE)
    assert account == (1, [(lost, cause)])
    assert bool(account.outside_limits) == (cause == "")


def test_later_message_of_a_topic_does_not_make_its_first_message_an_old_one() -> None:
    readings = [Reading("a", 110, 111, is_mqtt5=False), Reading("a", 140, 141, delivered_at=[142])]
    assert not account_for(readings, ALWAYS, EVIDENCE).outside_limits


def test_consecutive_periods_count_each_acknowledged_message_once_and_no_other() -> None:
    readings = [Reading("a", 1, is_refused=True), Reading("a", 2), Reading("a", 4, 6), Reading("a", 5, 6)]
    accounts = [account_for(readings, period, Evidence()) for period in (Period(0, 5), Period(5))]
    assert [account.outside_limits for account in accounts] == [[(readings[2], "")], [(readings[3], "")]]
    assert [account.acknowledged for account in accounts] == [1, 1]


def test_will_may_arrive_repeatedly_but_only_on_its_topic_which_must_then_work() -> None:
    log = DeviceLog([], {b"state": Reading("a", 5, 6)}, wills={b"will": "b"})
    for topic, payload in (("a", b"state"), ("b", b"will"), ("b", b"will"), ("a", b"will")):
        log.record_delivery(topic, payload, 7)
    assert (log.arrived_wills, log.wrong_topic) == ({b"will"}, 1)
    assert log.list_silent_topics(5, log.list_topics()) == ["b"]
    assert log.list_silent_topics(6, log.list_topics()) == ["a", "b"]


@pytest.mark.parametrize(
    "views, expected",
    [
        ([("Leader", 1), ("Follower", 1)], True),
        ([("Leader", 1), ("Candidate", None)], False),
        ([("Follower", 3), ("Follower", 3)], False),
        ([("Leader", 1), ("Leader", 2)], False),
        ([("Leader", 1), ("Shutdown", 1)], False),
        ([], False),
    ],
)
def test_members_are_up_only_if_all_know_the_one_leader(
    views: list[tuple[str, int | None]], expected: bool
) -> None:
    members = [
        {"data_0": {"id": number, "state": state, "current_leader": leader}}
        for number, (state, leader) in enumerate(views, 1)
    ]
    assert has_leaders(members) is expected
