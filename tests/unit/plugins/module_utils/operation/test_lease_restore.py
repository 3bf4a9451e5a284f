# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""While a restore is not finished nothing else changes the cluster, also where it began while somebody waited
for the Lease, and was killed.
"""

from __future__ import annotations

import typing as t
from dataclasses import replace
from types import SimpleNamespace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.run_context import (
    RunContext,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.restore import journal

ID = "20261125-070501-4f3a"
UNFINISHED_JOURNAL = journal.RestoreJournal(
    ID, "run", "2026-11-25T07:05:01Z", "ns", "pc", "data", 0, 3, 3, {}
)


class Cluster:
    """A restore begins in it when its Lease is taken, and ends by being killed."""

    def __init__(self, coming: dict[str, t.Any] | None) -> None:
        self.coming = coming
        self.note: dict[str, t.Any] | None = None
        self.released = False

    def get(self, kind: str, _name: str, _namespace: str) -> dict[str, t.Any] | None:
        return self.note if kind == "ConfigMap" else None

    def list_objects(self, *_arguments):
        return SimpleNamespace(items=[])

    def create(self, obj: dict[str, t.Any]) -> dict[str, t.Any]:
        self.note = self.coming
        return {**obj, "metadata": {**obj["metadata"], "resourceVersion": "1"}}

    def merge_patch(
        self, _kind: str, _namespace: str, _name: str, patch: dict[str, t.Any]
    ) -> dict[str, t.Any]:
        self.released = patch["spec"].get("holderIdentity", "") is None
        return {"metadata": {"resourceVersion": "2"}}


def begin(cluster: Cluster, operation: str) -> None:
    job = t.cast(t.Any, SimpleNamespace(kube=cluster, namespace="ns", name="pc"))
    job.progress = SimpleNamespace(log=print)
    with RunContext(job, operation) as lease:
        try:
            lease.take_lease()
        except Refused:
            assert cluster.released and not lease.has_lease, "whoever goes on all the same may not write"
            raise
        assert lease.has_lease and not cluster.released
    assert cluster.released


def test_backups_continue_until_the_restore_stops_members():
    begin(Cluster(journal.build_unsigned_config_map(UNFINISHED_JOURNAL)), "backup")
    with pytest.raises(Refused, match=ID):
        begin(Cluster(journal.build_unsigned_config_map(replace(UNFINISHED_JOURNAL, stopped=True))), "backup")


@pytest.mark.parametrize("operation", ["expand", "replace_member", "upgrade"])
def test_nothing_else_begins_while_a_restore_is_unfinished(operation: str) -> None:
    cluster = Cluster(journal.build_unsigned_config_map(UNFINISHED_JOURNAL))
    with pytest.raises(Refused) as refused:
        begin(cluster, operation)
    assert refused.value.reason == "restore_unfinished"
    begin(Cluster(None), operation)


def test_the_restore_itself_goes_on() -> None:
    begin(Cluster(journal.build_unsigned_config_map(UNFINISHED_JOURNAL)), "restore")
