# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for the comparison of the virtual machine's state before `make up` and after `make down`."""

import pytest

from tools.vm.steps import list_changes

BEFORE = "kernel.panic = 0\nfs.file-nr = 1\n-A FORWARD -j DOCKER-USER\n"


@pytest.mark.parametrize(
    "after, changes",
    [
        (BEFORE.replace("= 1", "= 2") + "fs.xfs.error_level = 3", []),
        (BEFORE.replace("= 0", "= 10"), ["no longer: kernel.panic = 0"]),
        (
            BEFORE.replace("DOCKER-USER", "X"),
            ["no longer: -A FORWARD -j DOCKER-USER", "new: -A FORWARD -j X"],
        ),
    ],
    ids=["a counter and a new module", "a sysctl", "a rule"],
)
def test_changed_settings_and_rules_are_listed(after, changes):
    assert list_changes(BEFORE, after) == changes
