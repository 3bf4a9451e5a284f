# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The storage snapshot that a manifest names is imported again only if it belonged to this namespace."""

from __future__ import annotations

import typing as t
from types import SimpleNamespace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.backups import snapshot
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import ObjectList
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.names import BackupRef
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.volumes import Location

from tests.support.messages import mentions

Object = dict[str, t.Any]
REF = BackupRef("ns", "pc", "20261125-070501-4f3a")
LOCATION = Location(name="pc-b-20261125-070501-4f3a-s1", content="c", handle="snap-1", driver="ebs")


def build_runner(*namespaces: str) -> t.Any:
    """Return a runner for a cluster in which the backup's VolumeSnapshot does not exist.

    :param namespaces: the namespaces that have a VolumeSnapshotContent for the storage snapshot.
    """
    contents = [
        {"spec": {"volumeSnapshotRef": {"namespace": each}, "source": {"snapshotHandle": "snap-1"}}}
        for each in namespaces
    ]
    kube = SimpleNamespace(
        list_rules=lambda _namespace: [dict.fromkeys(("verbs", "apiGroups", "resources"), ("*",))],
        get=lambda *_args: None,
        list_objects=lambda _kind: ObjectList(contents, "1"),
    )
    return SimpleNamespace(kube=kube)


@pytest.mark.parametrize(
    "namespaces, is_clone, names",
    [
        (["ns"], False, []),
        ([], False, ["pc-b-20261125-070501-4f3a-s1"]),
        ([], True, []),
        (["team-b"], False, ["snap-1", "team-b"]),
        (["team-b"], True, ["snap-1", "team-b"]),
        (["ns", "team-b"], False, ["team-b"]),
    ],
)
def test_snapshot_is_reported_unreadable_when_it_is_missing_or_bound_to_another_namespace(
    namespaces: list[str], is_clone: bool, names: list[str]
) -> None:
    (message,) = snapshot.explain_unreadable_copies(build_runner(*namespaces), REF, [LOCATION], is_clone)
    assert mentions(message, *names) and bool(message) == bool(names)


def test_snapshot_of_another_namespace_is_refused_as_a_pvc_data_source() -> None:
    with pytest.raises(Refused) as caught:
        snapshot.prepare_pvc_data_source(build_runner("team-b"), REF, LOCATION)
    assert caught.value.reason == "volume_foreign" and "team-b" in str(caught.value)
