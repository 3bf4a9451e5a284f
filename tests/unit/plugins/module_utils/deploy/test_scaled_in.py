# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Members that somebody has scaled away come back where that changes no membership."""

from __future__ import annotations

import json
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.deploy import settings
from ansible_collections.robustmq.placement_center.plugins.module_utils.deploy.plan import ObjectChange
from ansible_collections.robustmq.placement_center.plugins.module_utils.deploy.startup import member_startup
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES
from ansible_collections.robustmq.placement_center.plugins.module_utils.volumes.data_annotations import (
    DATA_ANNOTATION_KEY,
)

Object = dict[str, t.Any]
WHERE = settings.ClusterSpec("n", "pc", 3, "cluster.local", PROFILES["contract"])


def claims(count: int, *noted: int, **meta: str) -> dict[str, Object]:
    """So many claims, the first of which say how many members there were."""
    found = {}
    for ordinal in range(count):
        notes = {}
        if ordinal < len(noted):
            notes[DATA_ANNOTATION_KEY] = json.dumps({"image": "r/pc:0.4.0", "members": noted[ordinal]})
        name = f"data-pc-{ordinal}"
        found[name] = {"metadata": {"name": name, "annotations": notes, **meta}, "spec": {"volumeName": "v"}}
    return found


CASES: list[tuple[str, int, dict[str, Object], bool]] = [
    ("all are away", 0, claims(3, 3, 3, 3), True),
    ("all are away, nothing is noted", 0, claims(3), True),
    ("all are away, there were more", 0, claims(5), False),
    ("all are away, another number is noted", 0, claims(5, 5, 5, 5, 5, 5), False),
    ("all are away, a claim is missing", 0, claims(2, 3, 3), False),
    ("all are away, the claims are being deleted", 0, claims(3, 3, deletionTimestamp="now"), False),
    ("one is away", 2, claims(3, 3, 3, 3), True),
    ("one is away, nothing is noted", 2, claims(3), False),
    ("one has left for good", 2, claims(3, 2, 2, 3), False),
    ("none is away", 3, claims(3, 3, 3, 3), False),
    ("there are more", 5, claims(5, 5, 5, 5, 5, 5), False),
]


@pytest.mark.parametrize("replicas, there, is_so", [c[1:] for c in CASES], ids=[c[0] for c in CASES])
def test_who_is_away_and_has_its_volume_may_come_back(
    replicas: int, there: dict[str, Object], is_so: bool
) -> None:
    assert (
        member_startup.is_scaled_in_with_volumes_intact(WHERE, {"spec": {"replicas": replicas}}, there)
        is is_so
    )


def test_without_a_set_nobody_is_scaled_away() -> None:
    assert not member_startup.is_scaled_in_with_volumes_intact(WHERE, None, claims(3))


def test_on_another_template_they_come_back_by_a_command_that_is_named() -> None:
    live = {"spec": {"replicas": 0, "template": {"image": "a"}}}
    refused = member_startup.build_error_for_update_while_scaled_in(
        WHERE, ObjectChange({}, live, {"spec": {"template": {"image": "b"}}})
    )
    assert refused.reason == "template_changed" and "image" in str(refused)
    assert "kubectl scale statefulset pc -n n --replicas=3" in refused.hint
