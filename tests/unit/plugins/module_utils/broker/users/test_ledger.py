# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which of a backup's MQTT users may return."""

import zlib

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.broker.users import ledger
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.mqtt_users import (
    plan as user_plan,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.mqtt import (
    Ledger,
    decode_ledger,
    encode_ledger,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.mqtt_records import User


def build_users(**created_at):
    """Return users whose passwords differ whenever their creation times do."""
    return {name: User("default", name, f"at {at}", None, False, at) for name, at in created_at.items()}


def record(*steps):
    """Return the ledger after runs, each given as its time, the stored users and any declared users."""
    result = Ledger()
    for now, stored, *declared in steps:
        desired = declared[0] if declared else stored
        result = ledger.update_ledger(result, stored, desired, bool(declared), now)
        assert ledger.update_ledger(result, desired, desired, bool(declared), now + 1000) == result
        assert ledger.correct_users(result, desired, ()) == desired
        result = decode_ledger(encode_ledger(result))
    return result


BACKUP = build_users(admin=100, door=110, valve=120)
WITHOUT_DOOR, NEW_CLUSTER = build_users(admin=100, valve=120), build_users(admin=900)
NEW_PASSWORDS = build_users(admin=300, door=310, valve=320)


@pytest.mark.parametrize(
    "steps, expected",
    [
        pytest.param([], BACKUP, id="no ledger"),
        pytest.param([(121, BACKUP, WITHOUT_DOOR)], WITHOUT_DOOR, id="removed"),
        pytest.param([(200, WITHOUT_DOOR)], WITHOUT_DOOR, id="removed before the first ledger"),
        pytest.param([(200, BACKUP), (300, WITHOUT_DOOR)], WITHOUT_DOOR, id="removed with the HTTP API"),
        pytest.param([(105, build_users(admin=100))], BACKUP, id="newer than the ledger"),
        pytest.param([(200, BACKUP), (400, NEW_PASSWORDS)], NEW_PASSWORDS, id="new passwords"),
        pytest.param([(910, NEW_CLUSTER)], BACKUP | NEW_CLUSTER, id="new cluster"),
        pytest.param([(200, BACKUP), (910, NEW_CLUSTER)], BACKUP | NEW_CLUSTER, id="new cluster, old ledger"),
        pytest.param(
            [(200, BACKUP, WITHOUT_DOOR), (910, NEW_CLUSTER)],
            WITHOUT_DOOR | NEW_CLUSTER,
            id="removed before the new cluster",
        ),
        pytest.param([(910, NEW_CLUSTER, NEW_CLUSTER)], NEW_CLUSTER, id="new cluster with a complete list"),
        pytest.param([(200, build_users(admin=50))], BACKUP, id="another cluster's backup"),
    ],
)
def test_a_restore_keeps_every_user_that_was_not_removed_and_gives_it_its_newest_password(steps, expected):
    assert ledger.correct_users(record(*steps), BACKUP, ()) == expected


def test_a_superuser_is_never_removed_because_a_server_would_recreate_it_with_its_first_password():
    declared = record((200, BACKUP, build_users(valve=120)))
    assert ledger.correct_users(declared, BACKUP, ["admin"]) == WITHOUT_DOOR


@pytest.mark.parametrize(
    "text",
    [b"", b"[]", b"\xff", b'{"users": [1], "since": 1, "until": 1, "declared_until": 1}', b'{"users": []}'],
)
def test_a_damaged_ledger_is_recognized(text):
    assert decode_ledger(text) is None and decode_ledger(zlib.compress(text)) is None


def test_only_a_removal_or_another_password_revokes_a_user_and_a_slow_clock_cannot_backdate_a_password():
    passwords = {"admin": "at 100", "door": "other", "new": "new"}
    plan = user_plan.plan_users(passwords, BACKUP, set(), remove_undeclared=True)
    desired = user_plan.build_desired_users(plan, passwords, BACKUP, 50, lambda: "salt")
    assert user_plan.list_revoked_users(passwords, BACKUP, desired) == ["door", "valve"]
    assert desired["door"].created_at > BACKUP["door"].created_at
