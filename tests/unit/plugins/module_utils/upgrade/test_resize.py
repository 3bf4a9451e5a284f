# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which changes need no restart, and which order costs less."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.aliases import Object
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import names
from ansible_collections.robustmq.placement_center.plugins.module_utils.upgrade import resize
from ansible_collections.robustmq.placement_center.plugins.module_utils.upgrade.forecast import Costs, cheaper


def template(limits: Object, **more: t.Any) -> Object:
    return {"spec": {"containers": [{"name": names.MEMBER, "resources": {"limits": limits}, **more}]}}


OLD, MORE = {"cpu": "1", "memory": "1Gi"}, {"cpu": "2", "memory": "1024Mi"}


@pytest.mark.parametrize(
    "limits, more, why",
    [
        (MORE, {}, ""),
        ({"cpu": "500m", "memory": "2Gi"}, {}, ""),
        ({"cpu": "1", "memory": "1G"}, {}, "less memory"),
        ({"memory": "1Gi"}, {}, "taken away"),
        (MORE, {"resizePolicy": [{"restartPolicy": "RestartContainer"}]}, "resizePolicy"),
        (MORE, {"env": [{"valueFrom": {"resourceFieldRef": {"resource": "limits.cpu"}}}]}, "when it starts"),
    ],
)
def test_what_needs_a_restart(limits: Object, more: Object, why: str) -> None:
    old, new = template(OLD, **more), template(limits, **more)
    said = resize.needs_restart(old, new)
    assert resize.only_resources(old, new) and why in said and bool(why) == bool(said)


def test_no_pod_counts_as_of_a_revision_with_another_image() -> None:
    assert not resize.only_resources(template(OLD, image="a"), template(MORE, image="b"))


@pytest.mark.parametrize(
    "last, cut_off, order", [(3, 0, "leader_last"), (5, 0, "ordinal"), (3, 140, "ordinal")]
)
def test_leaders_go_last_only_where_that_saves_something(last: int, cut_off: int, order: str) -> None:
    forecasts = {"ordinal": {"write_gap_ms": 5}, "leader_last": {"write_gap_ms": last}}
    assert cheaper(forecasts, Costs(1, (1, 2), cut_off_seconds=cut_off)) == order
