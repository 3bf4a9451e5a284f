# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A manifest names a snapshot of the storage; it is made known here again only if it was this namespace's."""

from __future__ import annotations

import typing as t
from types import SimpleNamespace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.backup import snapshot
from ansible_collections.robustmq.placement_center.plugins.module_utils.backup.manifests import BackupRef
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import ObjectList

from tests.messages import mentions

Object = dict[str, t.Any]
REF = BackupRef("ns", "pc", "20261125-070501-4f3a")
WHERE = {"name": "pc-b-20261125-070501-4f3a-s1", "content": "c", "handle": "snap-1", "driver": "ebs"}


def runner(*namespaces: str) -> t.Any:
    """Of a cluster without that VolumeSnapshot, where these namespaces have the storage's."""
    contents = [
        {"spec": {"volumeSnapshotRef": {"namespace": each}, "source": {"snapshotHandle": "snap-1"}}}
        for each in namespaces
    ]
    kube = SimpleNamespace(get=lambda *_what: None, list_objects=lambda _kind: ObjectList(contents, "1"))
    return SimpleNamespace(kube=kube)


@pytest.mark.parametrize(
    "namespaces, clone, names",
    [
        (["ns"], False, []),
        ([], False, ["pc-b-20261125-070501-4f3a-s1"]),
        ([], True, []),
        (["team-b"], False, ["snap-1", "team-b"]),
        (["team-b"], True, ["snap-1", "team-b"]),
        (["ns", "team-b"], False, ["team-b"]),
    ],
)
def test_why_no_volume_can_be_made_of_it(namespaces: list[str], clone: bool, names: list[str]) -> None:
    said = snapshot.explain_unreadable_copy(runner(*namespaces), REF, WHERE, clone)
    assert mentions(said, *names) and bool(said) == bool(names)


def test_another_teams_is_bound_for_nobody_whoever_has_signed_the_manifest() -> None:
    with pytest.raises(Refused) as refused:
        snapshot.prepare_pvc_data_source(runner("team-b"), REF, WHERE)
    assert refused.value.reason == "volume_foreign" and "team-b" in str(refused.value)
