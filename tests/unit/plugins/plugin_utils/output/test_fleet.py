# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The fleet table shows each cluster's latest result, with failures first."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.output import fleet
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.output.fleet import ClusterResultLine

STEP_ACTION = "robustmq.placement_center.pc_partition_step"
HEALTH_ACTION = "robustmq.placement_center.pc_health"


@pytest.mark.parametrize(
    "description, results, expected",
    [
        (
            "a state and its summary",
            [(STEP_ACTION, {"state": "done", "summary": "healthy"}, False)],
            ClusterResultLine("a", True, "done", "healthy"),
        ),
        (
            "a failure shows its reason code",
            [(STEP_ACTION, {"reason": "pod_crashing", "msg": "it\nends"}, True)],
            ClusterResultLine("a", False, "pod_crashing", "it ends"),
        ),
        (
            "a later success does not replace a failure",
            [
                (STEP_ACTION, {"reason": "x", "msg": "y"}, True),
                (HEALTH_ACTION, {"summary": "healthy"}, False),
            ],
            ClusterResultLine("a", False, "x", "y"),
        ),
        (
            "an unhealthy cluster is not OK",
            [(HEALTH_ACTION, {"healthy": False, "reasons": [{"code": "lagging"}], "summary": "s"}, False)],
            ClusterResultLine("a", False, "lagging", "s"),
        ),
        ("other modules add no line", [("ansible.builtin.debug", {"msg": "x"}, False)], None),
        ("a passed variable check adds no line", [(fleet.VARIABLES_ACTION, {}, False)], None),
        (
            "a failed variable check adds a line",
            [(fleet.VARIABLES_ACTION, {"reason": "variable_unknown", "msg": "m"}, True)],
            ClusterResultLine("a", False, "variable_unknown", "m"),
        ),
        (
            "a failure of another module does not replace a result",
            [(STEP_ACTION, {"state": "done"}, False), ("ansible.builtin.fail", {"msg": "x"}, True)],
            ClusterResultLine("a", True, "done", ""),
        ),
    ],
)
def test_fleet_line_shows_the_latest_result_of_a_cluster_unless_an_earlier_task_failed(
    description: str, results: list[tuple[str, dict[str, t.Any], bool]], expected: ClusterResultLine | None
) -> None:
    line = None
    for action, result, failed in results:
        line = fleet.update_cluster_line("a", action, result, failed, line)
    assert line == expected, description


def test_fleet_table_lists_every_cluster_with_failures_first() -> None:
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
