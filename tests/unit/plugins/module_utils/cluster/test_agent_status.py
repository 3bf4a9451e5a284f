# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The findings for the replies of an agent."""

from __future__ import annotations

import json

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health import agent_status
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import missing_records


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
    (of_member,) = agent_status.parse_status_reply("pc-2", 2, body)
    assert (of_member.code, of_member.member) == (code if code == "sync_stalled" else "duty_failed", 2)


@pytest.mark.parametrize(
    ("groups", "code"), [("data_0, metadata_0", "filled_by_snapshot"), ("data_0\x1b[2J", "duty_failed")]
)
def test_missing_records_name_the_member_and_only_valid_raft_groups(groups: str, code: str) -> None:
    body = json.dumps({"duties": {"record-guard": missing_records.format_problem([groups])}}).encode()
    (finding,) = agent_status.parse_status_reply("pc-2", 2, body)
    assert (finding.code, finding.member) == (code, 2) and "data_0" in finding.message
    assert finding.message.isprintable()
