# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The findings for the replies of an agent."""

from __future__ import annotations

import json

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import agent_status


def test_only_a_duty_with_a_problem_gives_a_warning_whose_text_is_short_and_has_no_control_character():
    body = json.dumps({"duties": {"volume-guard": "", "log-hold": "off\n\x1b[2J" + "x" * 9000}}).encode()
    (warning,) = agent_status.parse_status_reply("pc-2", 2, body)
    assert (warning.code, warning.member) == ("duty_failed", 2) and "log-hold" in warning.message
    assert warning.message.isprintable() and len(warning.message) < 1000


@pytest.mark.parametrize("body", [b"", b"\xff", b"[]", b"{}", b'{"duties": []}', b"[" * 9000])
def test_reply_that_is_not_a_status_gives_one_warning(body: bytes) -> None:
    (warning,) = agent_status.parse_status_reply("broker-0", None, body)
    assert warning.code == "duty_failed" and "broker-0" in warning.message


@pytest.mark.parametrize("code", ["volume_full", "claim_lost", "sync_stalled"])
def test_state_of_the_brokers_volume_gets_its_own_reason_code(code: str) -> None:
    body = json.dumps({"duties": {"full-volume": f"{code}: 3 MiB {{free}}"}}).encode()
    (finding,) = agent_status.parse_status_reply("broker-101", None, body)
    assert finding.code == code and "broker-101" in finding.message
    assert ("3 MiB {free}" in finding.message) == (code == "volume_full")
    assert agent_status.parse_status_reply("pc-2", 2, body)[0].code == "duty_failed"
