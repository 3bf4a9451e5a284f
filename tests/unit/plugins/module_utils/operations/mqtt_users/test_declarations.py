# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The validation of declared MQTT users, and their plan."""

from __future__ import annotations

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.mqtt_users.declarations import (
    parse_declaration,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.mqtt_users.plan import (
    plan_users,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.mqtt_records import (
    TENANT,
    User,
    hash_password,
)
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables import leading_zeros

PASSWORD = "7654321"
DECLARED_USER = {"name": "door", "password": PASSWORD}
BAD_PASSWORDS = ("", None, int(PASSWORD), [PASSWORD], f"{PASSWORD}\n", "\x85", "\ud800", PASSWORD * 10_000)


@pytest.mark.parametrize(
    "value",
    [
        PASSWORD,
        [PASSWORD],
        {"door": PASSWORD},
        {"remove_undeclared": True},
        {"declared": [DECLARED_USER], "remove_undeclared": "no"},
        [DECLARED_USER, DECLARED_USER],
        [{"name": "door"}],
        [{"name": "door", f"password:{PASSWORD}": None}],
        [{"name": "door", "secret": f"../{PASSWORD}"}],
        [{**DECLARED_USER, "secret": "both"}],
        *([{**DECLARED_USER, "name": name}] for name in ("", "door@plant", 1)),
        *([{**DECLARED_USER, "password": password}] for password in BAD_PASSWORDS),
    ],
)
def test_invalid_user_declaration_is_rejected_without_showing_the_password(value):
    with pytest.raises(Refused) as caught:
        parse_declaration(value)
    assert caught.value.reason == "bad_input" and PASSWORD not in caught.value.full_message


def test_error_about_a_broker_password_that_yaml_reads_as_octal_does_not_show_the_password():
    (error,) = leading_zeros.check_number("pc_broker_users[0].password", f"0{PASSWORD}", int(PASSWORD, 8))
    assert PASSWORD not in error.full_message


def test_user_plan_writes_only_changed_users_and_removes_undeclared_users_only_on_request():
    stored = {name: User(TENANT, name, PASSWORD) for name in ("admin", "plain", "other")}
    stored |= {name: User(TENANT, name, hash_password(PASSWORD, "s"), "s") for name in ("same", "rotated")}
    passwords = {**dict.fromkeys(("new", "plain", "same"), PASSWORD), "rotated": "next"}
    assert plan_users(passwords, stored, {"admin"}, False) == (["new"], ["plain", "rotated"], [], ["other"])
    assert plan_users(passwords, stored, {"admin"}, True)[2:] == (["other"], [])
