# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which version changes each profile allows."""

from __future__ import annotations

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.image_facts import ImageFacts
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import versions
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

VERSION_CHANGES: list[tuple[str, list[str], str, list[str]]] = [
    ("contract", ["pc:0.3.0"], "pc:0.3.0", []),
    ("contract", ["pc:0.3.0"], "pc:0.4.0", []),
    ("contract", ["pc:0.4.0"], "pc:0.4.1", []),
    ("contract", ["pc:0.3.0"], "pc:0.5.0", ["version_skew"]),
    ("contract", ["pc:0.3.0"], "pc:1.0.0", ["version_skew"]),
    ("contract", ["pc:0.4.0"], "pc:0.3.0", ["downgrade"]),
    ("contract", ["pc:0.3.0", "pc:0.4.0"], "pc:0.4.1", []),
    ("contract", ["pc:0.3.0", "pc:0.4.0"], "pc:0.3.0", ["downgrade"]),
    ("contract", ["pc:0.3.0", "pc:0.4.0"], "pc:0.5.0", ["version_skew"]),
    ("contract", ["pc@sha256:00"], "pc:0.4.0", ["version_unknown"]),
    ("contract", ["pc:0.3.0"], "pc:stable", ["version_unknown"]),
    ("v0_4", ["mq:v0.4.0"], "mq:v0.4.1", ["storage_format_moved"]),
    ("v0_4", ["mq:v0.4.0"], "mq:v0.4.11", ["storage_format_moved"]),
    ("v0_4", ["mq:v0.4.1"], "mq:v0.4.11", ["storage_format_moved"]),
    ("v0_4", ["mq:v0.4.9"], "mq:v0.4.11", []),
    ("v0_4", ["mq:v0.4.8", "mq:v0.4.9"], "mq:v0.4.9", ["storage_format_moved"]),
    ("contract", ["pc:0.4.0"], "pc:0.4.9", []),
    ("v0_4", ["mq:v0.4.11"], "mq:v0.4.0", ["storage_format_moved", "downgrade"]),
    ("v0_4", ["mq:v0.4.11"], "mq:v0.4.2", ["storage_format_moved", "downgrade"]),
    ("v0_4", ["mq:v0.4.11"], "mq:v0.4.9", ["downgrade"]),
]


@pytest.mark.parametrize("profile, running, target, expected_reasons", VERSION_CHANGES)
def test_version_change_check_returns_the_rejection_reasons_that_the_server_profile_defines(
    profile: str, running: list[str], target: str, expected_reasons: list[str]
) -> None:
    errors = versions.check_version_change(PROFILES[profile], running, target, False, False)
    assert [r.reason for r in errors] == expected_reasons


def test_allow_flags_permit_a_downgrade_or_unknown_version_but_no_storage_format_change() -> None:
    old, new = "mq:v0.4.11", "mq:v0.4.0"
    assert [r.reason for r in versions.check_version_change(PROFILES["v0_4"], [old], new, True, True)] == [
        "storage_format_moved"
    ]
    assert versions.check_version_change(PROFILES["contract"], ["pc:0.4.0"], "pc:0.3.0", True, False) == []
    assert versions.check_version_change(PROFILES["contract"], ["pc:x"], "pc:y", False, True) == []


@pytest.mark.parametrize("server_image, code", [("pc:0.2.0", "downgrade"), ("pc:latest", "version_unknown")])
def test_hint_for_unreadable_data_names_the_image_that_wrote_it_and_no_upgrade_variable(server_image, code):
    (refusal,) = ImageFacts(PROFILES["contract"]).check_image_can_read_data("pc:0.3.0", server_image)
    assert refusal.reason == code and "pc:0.3.0" in refusal.hint and "pc_allow" not in refusal.hint


@pytest.mark.parametrize("same_format", [[0], [1], [2, 3], [4], [5], [6], [7], [8], [9, 10, 11, 12]], ids=str)
def test_storage_format_change_is_rejected_even_if_downgrades_and_unknown_versions_are_allowed(
    same_format: list[int],
) -> None:
    for current in same_format:
        running = [f"mq:v0.4.{current}", "mq@sha256:00"]  # an unknown version must not hide the known one
        allowed = [
            patch
            for patch in range(13)
            if not versions.check_version_change(
                PROFILES["v0_4"], running, f"mirror/mq:0.4.{patch}", True, True
            )
        ]
        assert allowed == same_format


@pytest.mark.parametrize("image", [*(f"mq:v0.4.{patch}" for patch in range(12)), "mq@sha256:00"])
def test_restore_compatibility_check_accepts_the_same_image_that_wrote_the_backup(image: str) -> None:
    assert ImageFacts(PROFILES["v0_4"]).check_image_can_read_data(image, image) == []
