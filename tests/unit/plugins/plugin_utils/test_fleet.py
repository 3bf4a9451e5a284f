# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The fleet table shows each cluster's latest result, with failures first."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.plugin_utils import fleet
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.fleet import ClusterResultLine

MOVED = "robustmq.placement_center.pc_partition_step"
LOOKED = "robustmq.placement_center.pc_health"


@pytest.mark.parametrize(
    "what, results, line",
    [
        (
            "a state and its summary",
            [(MOVED, {"state": "done", "summary": "healthy"}, False)],
            ClusterResultLine("a", True, "done", "healthy"),
        ),
        (
            "a failure by its code",
            [(MOVED, {"reason": "pod_crashing", "msg": "it\nends"}, True)],
            ClusterResultLine("a", False, "pod_crashing", "it ends"),
        ),
        (
            "a failure stays",
            [(MOVED, {"reason": "x", "msg": "y"}, True), (LOOKED, {"summary": "healthy"}, False)],
            ClusterResultLine("a", False, "x", "y"),
        ),
        (
            "ill is not good",
            [(LOOKED, {"healthy": False, "reasons": [{"code": "lagging"}], "summary": "s"}, False)],
            ClusterResultLine("a", False, "lagging", "s"),
        ),
        ("others say nothing", [("ansible.builtin.debug", {"msg": "x"}, False)], None),
        ("names that are right are no word of the cluster", [(fleet.VARIABLES_ACTION, {}, False)], None),
        (
            "names that are wrong are",
            [(fleet.VARIABLES_ACTION, {"reason": "variable_unknown", "msg": "m"}, True)],
            ClusterResultLine("a", False, "variable_unknown", "m"),
        ),
        (
            "nor take anything back",
            [(MOVED, {"state": "done"}, False), ("ansible.builtin.fail", {"msg": "x"}, True)],
            ClusterResultLine("a", True, "done", ""),
        ),
    ],
)
def test_a_line_shows_the_latest_result(
    what: str, results: list[tuple[str, dict[str, t.Any], bool]], line: ClusterResultLine | None
) -> None:
    found = None
    for action, result, failed in results:
        found = fleet.update_cluster_line("a", action, result, failed, found)
    assert found == line, what


def test_screen_layout_of_the_fleet_table_has_failures_first_and_every_cluster() -> None:
    lines = [
        ClusterResultLine("a", True, "done", "healthy"),
        ClusterResultLine("c", False, "held", "no quorum"),
    ]
    assert fleet.format_table(lines, ["a", "b", "c"]) == [
        "1 of 3 clusters are OK",
        "c  held         no quorum",
        "b  not reached  the play ended before this cluster",
        "a  done         healthy",
    ]
