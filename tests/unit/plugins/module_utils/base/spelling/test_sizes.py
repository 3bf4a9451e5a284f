# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A huge value is rejected at once, and the largest useful values are not."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.spelling.sizes import (
    MIB,
    check_sizes,
)

USERS = [
    {"username": f"device-{number:06}", "password": f"{number:032x}", "topics": [f"site/{number}/#"]}
    for number in range(100_000)
]
CYCLE: list[t.Any] = []
CYCLE.append(CYCLE)
CASES: list[tuple[str, str, t.Any, bool]] = [
    ("a ConfigMap's worth of text", "pc_config", {"a": "x" * MIB}, False),
    ("one huge text", "pc_config", {"a": [{"b": "x" * 50 * MIB}]}, True),
    ("a huge key", "pc_env", {"x" * 3 * MIB: 1}, True),
    ("many numbers", "pc_lost", [0] * 2 * MIB, True),
    ("a YAML alias of itself", "pc_config", CYCLE, True),
    ("100,000 users", "pc_broker_users", USERS, False),
    ("the same as the module's option", "users", USERS, False),
    ("a huge text as users", "pc_broker_users", "x" * 50 * MIB, True),
]


@pytest.mark.parametrize("name, value, is_rejected", [c[1:] for c in CASES], ids=[c[0] for c in CASES])
def test_value_is_rejected_only_above_its_limit(name: str, value: t.Any, is_rejected: bool) -> None:
    errors = check_sizes({name: value, "pc_name": "pc"}, "variable")
    assert [error.reason for error in errors] == ["bad_input"] * is_rejected
    assert all(name in str(error) and len(str(error)) < 200 for error in errors)
