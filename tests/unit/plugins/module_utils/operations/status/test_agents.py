# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The warnings for the replies of an agent."""

from __future__ import annotations

import json

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.status import agents


def test_only_a_duty_with_a_problem_gives_a_warning_whose_text_is_short_and_has_no_control_character():
    body = json.dumps({"duties": {"volume-guard": "", "log-hold": "off\n\x1b[2J" + "x" * 9000}}).encode()
    (warning,) = agents.parse_status_reply("pc-2", 2, body)
    assert (warning.code, warning.member) == ("duty_failed", 2) and "log-hold" in warning.message
    assert warning.message.isprintable() and len(warning.message) < 1000


@pytest.mark.parametrize("body", [b"", b"\xff", b"[]", b"{}", b'{"duties": []}', b"[" * 9000])
def test_reply_that_is_not_a_status_gives_one_warning(body: bytes) -> None:
    (warning,) = agents.parse_status_reply("broker-0", None, body)
    assert warning.code == "duty_failed" and "broker-0" in warning.message
