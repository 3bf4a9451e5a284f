# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Only scheduled backups have a retention by default, and it removes no other backup."""

from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.backups import retention
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.options import ModuleOptions
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.schedule_names import (
    JOB_VARIABLE,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.backup import options
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.manifest import Lineage

from tests.compatibility.recordings import load_manifest
from tests.support.manifests import ReadableBackup

MANIFEST, _ROW = load_manifest("5c305314/v0_4", "backup")
DEFAULTS = {name: option.get("default") for name, option in options.BACKUP_SPEC.items()}


@pytest.mark.parametrize(
    ("is_scheduled", "rules", "expired"),
    [
        (True, {}, [2, 3]),
        (False, {}, []),
        (True, {"keep_last": 0}, []),
        (True, {"keep_last": 8}, [1, 2, 3]),
    ],
)
def test_default_retention_applies_only_to_a_scheduled_backup_without_rules(
    monkeypatch, is_scheduled, rules, expired
):
    """The history has one letter for each backup of one day: M for a manual one, S for a scheduled one."""
    if is_scheduled:
        monkeypatch.setenv(JOB_VARIABLE, "true")
    taken = [
        replace(MANIFEST, id=str(n), lineage=Lineage("1", False, n), scheduled=letter == "S")
        for n, letter in enumerate("MSSSMSSSSSS", 1)
    ]
    policy = options.parse_options(ModuleOptions.from_params(DEFAULTS | rules)).retention
    found, _warnings = retention.select_expired_backups(list(map(ReadableBackup, taken)), taken[-1], policy)
    assert [int(each.id) for each in found] == expired
