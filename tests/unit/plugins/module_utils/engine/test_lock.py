# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""An unfinished restore blocks other operations.

This also holds for a restore that started, and was killed, while the other operation waited for the Lease.
"""

from __future__ import annotations

import typing as t
from dataclasses import replace
from types import SimpleNamespace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.locking.lock import ClusterLock
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.restore import journal
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.journal import (
    PvcSettings,
    RestoreJournal,
)

from tests.support.contexts import build_context

BACKUP_ID = "20261125-070501-4f3a"
UNFINISHED_JOURNAL = RestoreJournal(
    BACKUP_ID,
    "run",
    "2026-11-25T07:05:01Z",
    "ns",
    "pc",
    "data",
    0,
    3,
    3,
    PvcSettings(size="1Gi", mode="", labels={}),
)


class FakeKube:
    """An API server on which the journal of a killed restore appears when the Lease is created."""

    def __init__(self, pending_journal: dict[str, t.Any] | None) -> None:
        self.pending_journal = pending_journal
        self.journal_config_map: dict[str, t.Any] | None = None
        self.released = False

    def get(self, kind: str, _name: str, _namespace: str) -> dict[str, t.Any] | None:
        return self.journal_config_map if kind == "ConfigMap" else None

    def list_objects(self, *_arguments):
        return SimpleNamespace(items=[])

    def create(self, obj: dict[str, t.Any]) -> dict[str, t.Any]:
        self.journal_config_map = self.pending_journal
        return {**obj, "metadata": {**obj["metadata"], "resourceVersion": "1"}}

    def merge_patch(
        self, _kind: str, _namespace: str, _name: str, patch: dict[str, t.Any]
    ) -> dict[str, t.Any]:
        self.released = patch["spec"].get("holderIdentity", "") is None
        return {"metadata": {"resourceVersion": "2"}}


def start_operation(kube: FakeKube, operation: str) -> None:
    with ClusterLock(build_context(kube), operation) as lease:
        try:
            lease.acquire()
        except Refused:
            assert kube.released and not lease.is_held, "a refused run must not keep the Lease"
            raise
        assert lease.is_held and not kube.released
    assert kube.released


def test_backup_may_start_during_an_unfinished_restore_only_until_the_restore_stops_the_members():
    start_operation(FakeKube(journal.build_unsigned_config_map(UNFINISHED_JOURNAL)), "backup")
    with pytest.raises(Refused, match=BACKUP_ID):
        start_operation(
            FakeKube(journal.build_unsigned_config_map(replace(UNFINISHED_JOURNAL, stopped=True))), "backup"
        )


@pytest.mark.parametrize("operation", ["expand", "replace_member", "upgrade"])
def test_other_operations_are_refused_while_a_restore_is_unfinished(operation: str) -> None:
    kube = FakeKube(journal.build_unsigned_config_map(UNFINISHED_JOURNAL))
    with pytest.raises(Refused) as caught:
        start_operation(kube, operation)
    assert caught.value.reason == "restore_unfinished"
    start_operation(FakeKube(None), operation)


def test_unfinished_restore_does_not_prevent_another_restore_run_from_starting() -> None:
    start_operation(FakeKube(journal.build_unsigned_config_map(UNFINISHED_JOURNAL)), "restore")
