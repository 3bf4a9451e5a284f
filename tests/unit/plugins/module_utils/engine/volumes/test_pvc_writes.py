# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Deleting a PVC while other clients update its status. A real cluster cannot produce this race on demand."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Conflict
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import GUARD_FINALIZER
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.volumes.pvc_writes import (
    delete_pvc,
)

Object = dict[str, t.Any]


class FakeKube:
    """An API server on which another client updates the PVC just before each of the first patches."""

    def __init__(self, conflict_count: int, uid: str = "u") -> None:
        self.conflict_count, self.uid, self.version, self.deleted_uid = conflict_count, uid, 1, ""

    def get(self, _kind: str, _name: str, _namespace: str) -> Object:
        return build_pvc(self.uid, str(self.version))

    def merge_patch(self, _kind: str, _namespace: str, _name: str, patch: Object, _dry_run: bool) -> None:
        if self.conflict_count:
            self.conflict_count, self.version = self.conflict_count - 1, self.version + 1
        if patch["metadata"]["resourceVersion"] != str(self.version):
            raise Conflict("the object has been modified", "run again")

    def delete(self, obj: Object, _dry_run: bool) -> None:
        self.deleted_uid = obj["metadata"]["uid"]


def build_pvc(uid: str = "u", version: str = "1") -> Object:
    return {
        "metadata": {
            "name": "data-pc-0",
            "namespace": "n",
            "uid": uid,
            "resourceVersion": version,
            "finalizers": [GUARD_FINALIZER],
        }
    }


@pytest.mark.parametrize("conflict_count", [0, 1, 2])
def test_deleting_a_pvc_with_a_guard_finalizer_succeeds_despite_up_to_two_write_conflicts(
    conflict_count: int,
) -> None:
    kube = FakeKube(conflict_count)
    delete_pvc(t.cast(t.Any, kube), build_pvc())
    assert kube.deleted_uid == "u"


def test_pvc_deletion_raises_conflict_when_conflicting_updates_never_stop() -> None:
    kube = FakeKube(9)
    with pytest.raises(Conflict):
        delete_pvc(t.cast(t.Any, kube), build_pvc())
    assert not kube.deleted_uid


def test_recreated_pvc_with_the_same_name_is_not_deleted() -> None:
    kube = FakeKube(1, uid="another")
    with pytest.raises(Conflict):
        delete_pvc(t.cast(t.Any, kube), build_pvc())
    assert not kube.deleted_uid
