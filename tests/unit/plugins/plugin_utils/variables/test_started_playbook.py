# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A playbook of the collection is recognized by its full name and by its path."""

from __future__ import annotations

import pathlib

import pytest
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables import started_playbook


@pytest.mark.parametrize(
    "arguments, expected",
    [
        ("robustmq.placement_center.status", ("status", "")),
        ("robustmq.placement_center.status.yml", ("status", "")),
        ("./playbooks/status.yml", ("status", "playbooks")),
        ("deploy.yml", ("deploy", "playbooks")),
        ("status.yml", ("", "")),
        ("mine/playbooks/status.yml", ("", "")),
        ("playbooks/backup.yml playbooks/drill.yml", ("", "")),
    ],
)
def test_started_playbook_is_identified_only_if_the_command_names_one_playbook_of_this_collection(
    arguments, expected, monkeypatch
):
    monkeypatch.chdir(pathlib.Path(__file__).parents[5])
    assert started_playbook.find_started_playbook(arguments.split()) == expected
