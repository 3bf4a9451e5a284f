# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A restore writes the volumes of its own claims, whatever a journal names."""

from __future__ import annotations

import typing as t
from dataclasses import replace
from types import SimpleNamespace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import StatefulSetView
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube
from ansible_collections.robustmq.placement_center.plugins.module_utils.restore import model
from ansible_collections.robustmq.placement_center.plugins.module_utils.restore.act import RestoreExecutor
from ansible_collections.robustmq.placement_center.plugins.module_utils.restore.journal import RestoreJournal
from ansible_collections.robustmq.placement_center.plugins.module_utils.volumes.observe import (
    parse_persistent_volume,
)

Object = dict[str, t.Any]
ID = "20261125-070501-4f3a"
JOURNAL = RestoreJournal(ID, "run", "2026-11-25T07:05:01Z", "ns", "pc", "data", 0, 3, 3, {})


class Volumes:
    """One volume, which goes when it may."""

    def __init__(self, namespace: str, claim: str) -> None:
        ref = {"namespace": namespace, "name": claim, "uid": "u1"}
        meta = {"name": "pv-1", "resourceVersion": "7"}
        spec = {"claimRef": ref, "persistentVolumeReclaimPolicy": "Retain"}
        self.live: Object = {"kind": "PersistentVolume", "metadata": meta, "spec": spec}
        self.patches: list[Object] = []

    def get(self, _kind: str, _name: str) -> Object:
        return self.live

    def merge_patch(self, _kind: str, _namespace: str, _name: str, patch: Object, _dry_run: bool) -> None:
        assert patch["metadata"]["resourceVersion"] == "7"
        self.patches.append(patch)


def discarded(kube: Volumes) -> None:
    """A restore that is undone lets go what its journal names as new."""
    look = SimpleNamespace(journal=JOURNAL, volumes={"pv-1": parse_persistent_volume(kube.live)})
    parts = t.cast(t.Any, None)
    executor = RestoreExecutor(t.cast(Kube, kube), parts, parts, JOURNAL, (), {}, parts)
    executor.act(model.DeleteRestoredVolume("pv-1"), t.cast(t.Any, look))


OWN = [("ns", "data-pc-0"), ("ns", f"pc-b-{ID}-r2")]
OTHERS = [("team-b", "data-pc-0"), ("ns", "data-other-0"), ("ns", "data-pc-3")]


@pytest.mark.parametrize("namespace, claim", OWN)
def test_a_volume_of_its_own_goes(namespace: str, claim: str) -> None:
    kube = Volumes(namespace, claim)
    discarded(kube)
    assert [patch["spec"]["persistentVolumeReclaimPolicy"] for patch in kube.patches] == ["Delete"]


@pytest.mark.parametrize("namespace, claim", OTHERS)
def test_anothers_volume_is_refused(namespace: str, claim: str) -> None:
    kube = Volumes(namespace, claim)
    with pytest.raises(Refused) as refused:
        discarded(kube)
    assert refused.value.reason == "volume_foreign" and kube.patches == []


SET = StatefulSetView("pc", "u", 3, 0, True, 0, "r", "r", "img:1")


@pytest.mark.parametrize(
    "live, ordinals, there",
    [
        (SET, range(3), True),
        (SET, range(4), True),
        (SET, range(2), False),
        (replace(SET, terminating=True), range(3), False),
        (None, range(3), False),
    ],
)
def test_a_restore_is_not_done_once_what_it_made_is_gone(
    live: StatefulSetView | None, ordinals: t.Iterable[int], there: bool
) -> None:
    claims = t.cast(t.Any, {f"data-pc-{ordinal}": None for ordinal in ordinals})
    assert model.restored_cluster_exists(model.RestoreState(0.0, JOURNAL, live, claims), JOURNAL) is there
