# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A manually scaled-in StatefulSet may scale out again if that does not change the raft membership."""

from __future__ import annotations

import json
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.volumes.data_annotations import (
    DATA_ANNOTATION_KEY,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.deploy.startup import (
    member_startup,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.render import settings
from ansible_collections.robustmq.placement_center.plugins.module_utils.render.changes import ObjectChange
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

Object = dict[str, t.Any]
CLUSTER = settings.ClusterSpec("n", "pc", 3, "cluster.local", PROFILES["contract"])


def build_pvcs(count: int, *member_counts: int, **meta: str) -> dict[str, Object]:
    """Return ``count`` PVCs by name. The first PVCs are annotated with the given member counts."""
    pvcs = {}
    for ordinal in range(count):
        annotations = {}
        if ordinal < len(member_counts):
            annotations[DATA_ANNOTATION_KEY] = json.dumps(
                {"image": "r/pc:0.4.0", "members": member_counts[ordinal]}
            )
        name = f"data-pc-{ordinal}"
        pvcs[name] = {
            "metadata": {"name": name, "annotations": annotations, **meta},
            "spec": {"volumeName": "v"},
        }
    return pvcs


CASES: list[tuple[str, int, dict[str, Object], bool]] = [
    ("scaled to zero", 0, build_pvcs(3, 3, 3, 3), True),
    ("scaled to zero, no member count recorded", 0, build_pvcs(3), True),
    ("scaled to zero, more PVCs than members", 0, build_pvcs(5), False),
    ("scaled to zero, another member count recorded", 0, build_pvcs(5, 5, 5, 5, 5, 5), False),
    ("scaled to zero, a PVC is missing", 0, build_pvcs(2, 3, 3), False),
    ("scaled to zero, PVCs are Terminating", 0, build_pvcs(3, 3, deletionTimestamp="now"), False),
    ("scaled in by one", 2, build_pvcs(3, 3, 3, 3), True),
    ("scaled in by one, no member count recorded", 2, build_pvcs(3), False),
    ("a member was removed from raft", 2, build_pvcs(3, 2, 2, 3), False),
    ("not scaled", 3, build_pvcs(3, 3, 3, 3), False),
    ("scaled out", 5, build_pvcs(5, 5, 5, 5, 5, 5), False),
]


@pytest.mark.parametrize("replicas, pvcs, expected", [c[1:] for c in CASES], ids=[c[0] for c in CASES])
def test_scaled_in_members_may_return_only_when_their_pvcs_are_intact(
    replicas: int, pvcs: dict[str, Object], expected: bool
) -> None:
    assert (
        member_startup.is_scaled_in_with_volumes_intact(CLUSTER, {"spec": {"replicas": replicas}}, pvcs)
        is expected
    )


def test_missing_statefulset_does_not_count_as_scaled_in() -> None:
    assert not member_startup.is_scaled_in_with_volumes_intact(CLUSTER, None, build_pvcs(3))


def test_template_change_while_scaled_in_is_refused_with_a_kubectl_scale_hint() -> None:
    live = {"spec": {"replicas": 0, "template": {"image": "a"}}}
    error = member_startup.build_error_for_update_while_scaled_in(
        CLUSTER, ObjectChange({}, live, {"spec": {"template": {"image": "b"}}})
    )
    assert error.reason == "template_changed" and "image" in str(error)
    assert "kubectl scale statefulset pc -n n --replicas=3" in error.hint
