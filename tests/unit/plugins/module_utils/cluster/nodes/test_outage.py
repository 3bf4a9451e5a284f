# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Warnings about members that share a node or zone, and the simulated outage of a node or zone."""

from __future__ import annotations

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health.evaluation import (
    evaluate_health,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health.raft import (
    HealthLimits,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.nodes import outage
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.nodes.drain import NodeLayout
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.volumes.shard_loss import (
    ShardPlacement,
)

from tests.support.messages import mentions

from ..test_evaluation import load_recorded_observation
from ..test_scheduling import build_pod_on_node
from ..test_shard_loss import build_topic_shard
from .test_spread import build_spread_statefulset, build_zoned_nodes


def build_zone_layout(zones: str, members: str) -> NodeLayout:
    """Return a layout with one node for each letter in ``zones``.

    :param members: each member's node number, as one digit per member. Ordinals start at 1.
    """
    pods = {ordinal: build_pod_on_node(nodeName=f"n{n}") for ordinal, n in enumerate(members, 1)}
    return NodeLayout({each["metadata"]["name"]: each for each in build_zoned_nodes(zones)}, pods, {})


@pytest.mark.parametrize(
    "zones, members, expected",
    [
        ("abc", "012", []),
        ("---", "012", []),
        ("abc", "011", [("voters_together", "n1")]),
        ("aab", "012", [("voters_together", "zone a")]),
        ("aa", "001", [("voters_together", "zone a"), ("voters_together", "n0")]),
        ("abcd", "01233", [("voters_together", "n3", 3, 5)]),
        ("abca", "012", [("spread_possible", 4)]),
        ("ab", "0", []),
    ],
)
def test_placement_warning_names_the_shared_node_or_zone_and_the_effect_of_losing_it(
    zones: str, members: str, expected: list[tuple]
) -> None:
    warnings = outage.find_placement_warnings(
        build_zone_layout(zones, members), build_spread_statefulset(len(members))
    )
    for warning, (code, *facts) in zip(warnings, expected, strict=True):
        assert warning.code == code and mentions(warning.message, *facts)
        if len(facts) == 1 and code == "voters_together":  # writes stop, so no remaining members are counted
            assert not any(map(str.isdigit, warning.message.rpartition(facts[0])[2]))


GROUPS = ("data_0", "metadata_0", "offset_0")


@pytest.mark.parametrize(
    "recording, place, stopped, elections",
    [
        ("whole", "n0", (), GROUPS),
        ("whole", "n1", (), ()),
        ("whole", "b", GROUPS, ()),
        ("whole", "n3", (), ()),
        ("two-of-three-quorum", "n0", GROUPS, ()),
    ],
)
def test_simulated_node_or_zone_outage_reports_which_raft_groups_stop_and_which_elect_a_new_leader(
    recording: str, place: str, stopped: tuple[str, ...], elections: tuple[str, ...]
) -> None:
    state = load_recorded_observation(recording)
    impact = outage.simulate_outage(
        place, build_zone_layout("abbc", "012"), state, evaluate_health(state, HealthLimits())
    )
    assert (impact.stopped, impact.elections) == (stopped, elections)
    line = outage.format_outage_impact("pc", impact, 30_000)[0]
    assert mentions(line, place, *stopped, *elections) and mentions(line, 30) == bool(elections)


@pytest.mark.parametrize("place, topics", [("n0", ("first",)), ("n1", ()), ("b", ("pair",)), ("n3", ())])
def test_outage_impact_names_the_topics_that_lose_all_replicas(place: str, topics: tuple[str, ...]) -> None:
    state, placement = (
        load_recorded_observation("whole"),
        ShardPlacement([build_topic_shard("first", 1), build_topic_shard("pair", 2, 3)]),
    )
    impact = outage.simulate_outage(
        place, build_zone_layout("abbc", "012"), state, evaluate_health(state, HealthLimits()), placement
    )
    assert impact.topics == topics
    assert all(topic in outage.format_outage_impact("pc", impact, 30_000)[-1] for topic in topics)


def test_outage_simulation_rejects_an_unknown_node_or_zone() -> None:
    state = load_recorded_observation("whole")
    with pytest.raises(Refused, check=lambda error: error.reason == "node_missing" and mentions(error, "x")):
        outage.simulate_outage(
            "x", build_zone_layout("abc", "012"), state, evaluate_health(state, HealthLimits())
        )
