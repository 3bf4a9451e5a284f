# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Access rules that have no effect."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.reasons import get_hint
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.access_rules import (
    AccessRule,
    decode_rule,
    describe_ineffective_rules,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.mqtt_records import User
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.protocol import MalformedReply

RULE = AccessRule("rule-1", "default", "User", "door", "plant/valve", "Deny")
USERS = [User("default", "admin", "x"), User("default", "door", "x", is_superuser=False)]


@pytest.mark.parametrize(
    "change",
    [
        *({"topic": topic} for topic in ("", "#", "plant/+/a", "plant/*")),
        *({"resource_name": name} for name in ("*", "admin")),
        {"permission": "Allow"},
    ],
)
def test_access_rule_without_effect_is_reported_by_name(change):
    assert RULE.name in describe_ineffective_rules([replace(RULE, **change)], USERS)


def test_mqtt_access_rules_that_take_effect_cause_no_warning_about_ineffective_rules():
    rules = [RULE, replace(RULE, topic="own", permission="Allow"), replace(RULE, topic="*")]
    assert not describe_ineffective_rules(rules, USERS)


def test_hint_offers_no_other_rules_because_any_client_can_bypass_them():
    assert "Deny" not in get_hint("acl_ineffective") and "bypass" in get_hint("acl_ineffective")


@pytest.mark.parametrize("record", [b"", b"\xff", b"[]", b'{"name": 1}'])
def test_damaged_access_rule_raises_malformed_reply(record):
    with pytest.raises(MalformedReply):
        decode_rule(record)
