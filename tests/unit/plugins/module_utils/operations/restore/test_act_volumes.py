# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A restore changes only the volumes of its own PVCs, regardless of which volumes the journal names."""

from __future__ import annotations

import typing as t
from collections.abc import Iterable
from dataclasses import replace
from types import SimpleNamespace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import StatefulSetView
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.volumes.observe import (
    parse_persistent_volume,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.restore import model
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.restore.act import (
    RestoreExecutor,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.journal import (
    PvcSettings,
    RestoreJournal,
)

Object = dict[str, t.Any]
ID = "20261125-070501-4f3a"
JOURNAL = RestoreJournal(
    ID,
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
    """A fake API server with one PersistentVolume. It records the patches to that volume."""

    def __init__(self, namespace: str, pvc_name: str) -> None:
        ref = {"namespace": namespace, "name": pvc_name, "uid": "u1"}
        meta = {"name": "pv-1", "resourceVersion": "7"}
        spec = {"claimRef": ref, "persistentVolumeReclaimPolicy": "Retain"}
        self.live: Object = {"kind": "PersistentVolume", "metadata": meta, "spec": spec}
        self.patches: list[Object] = []

    def get(self, _kind: str, _name: str) -> Object:
        return self.live

    def merge_patch(self, _kind: str, _namespace: str, _name: str, patch: Object, _dry_run: bool) -> None:
        assert patch["metadata"]["resourceVersion"] == "7"
        self.patches.append(patch)


def delete_restored_volume(kube: FakeKube) -> None:
    """Carry out the rollback action that deletes a volume which the journal lists as restored."""
    state = SimpleNamespace(journal=JOURNAL, volumes={"pv-1": parse_persistent_volume(kube.live)})
    unused = t.cast(t.Any, None)
    executor = RestoreExecutor(t.cast(Kube, kube), unused, unused, JOURNAL, (), {}, unused)
    executor.apply(model.DeleteRestoredVolume("pv-1"), t.cast(t.Any, state))


OWN_PVCS = [("ns", "data-pc-0"), ("ns", f"pc-b-{ID}-r2")]
FOREIGN_PVCS = [("team-b", "data-pc-0"), ("ns", "data-other-0"), ("ns", "data-pc-3")]


@pytest.mark.parametrize("namespace, pvc_name", OWN_PVCS)
def test_restore_rollback_sets_the_delete_reclaim_policy_on_a_volume_of_its_own_pvc(
    namespace: str, pvc_name: str
) -> None:
    kube = FakeKube(namespace, pvc_name)
    delete_restored_volume(kube)
    assert [patch["spec"]["persistentVolumeReclaimPolicy"] for patch in kube.patches] == ["Delete"]


@pytest.mark.parametrize("namespace, pvc_name", FOREIGN_PVCS)
def test_restore_rollback_refuses_to_delete_the_volume_of_a_foreign_pvc(
    namespace: str, pvc_name: str
) -> None:
    kube = FakeKube(namespace, pvc_name)
    with pytest.raises(Refused) as caught:
        delete_restored_volume(kube)
    assert caught.value.reason == "volume_foreign" and kube.patches == []


STATEFULSET = StatefulSetView("pc", "u", 3, 0, True, 0, "r", "r", "img:1")


@pytest.mark.parametrize(
    "statefulset, ordinals, exists",
    [
        (STATEFULSET, range(3), True),
        (STATEFULSET, range(4), True),
        (STATEFULSET, range(2), False),
        (replace(STATEFULSET, terminating=True), range(3), False),
        (None, range(3), False),
    ],
)
def test_restored_cluster_counts_as_existing_only_with_an_undeleted_statefulset_and_all_member_pvcs(
    statefulset: StatefulSetView | None, ordinals: Iterable[int], exists: bool
) -> None:
    pvcs = t.cast(t.Any, {f"data-pc-{ordinal}": None for ordinal in ordinals})
    assert (
        model.restored_cluster_exists(model.RestoreState(0.0, JOURNAL, statefulset, pvcs), JOURNAL) is exists
    )
