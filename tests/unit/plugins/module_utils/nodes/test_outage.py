# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is said of members in one place, and of a place that is lost."""

from __future__ import annotations

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.evaluation import (
    evaluate_health,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.raft import HealthLimits
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.shard_loss import (
    ShardPlacement,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.nodes import (
    outage,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.nodes.drain import NodeLayout

from tests.messages import mentions

from ..cluster.test_evaluation import recorded
from ..cluster.test_scheduling import pod
from ..cluster.test_shard_loss import shard
from .test_spread import nodes, wanted


def around(zones: str, members: str) -> NodeLayout:
    """:param members: the number of each one's node; ordinals count from 1."""
    pods = {ordinal: pod(nodeName=f"n{n}") for ordinal, n in enumerate(members, 1)}
    return NodeLayout({each["metadata"]["name"]: each for each in nodes(zones)}, pods, {})


@pytest.mark.parametrize(
    "zones, members, said",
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
def test_members_in_one_place_are_told_with_what_it_costs(
    zones: str, members: str, said: list[tuple]
) -> None:
    found = outage.find_placement_warnings(around(zones, members), wanted(len(members)))
    for concern, (code, *facts) in zip(found, said, strict=True):
        assert concern.code == code and mentions(concern.message, *facts)
        if len(facts) == 1 and code == "voters_together":  # writes stop, so no remaining members are counted
            assert not any(map(str.isdigit, concern.message.rpartition(facts[0])[2]))


GROUPS = ("data_0", "metadata_0", "offset_0")


@pytest.mark.parametrize(
    "state, place, stopped, elections",
    [
        ("whole", "n0", (), GROUPS),
        ("whole", "n1", (), ()),
        ("whole", "b", GROUPS, ()),
        ("whole", "n3", (), ()),
        ("two-of-three-quorum", "n0", GROUPS, ()),
    ],
)
def test_a_loss_is_weighed_by_who_leads_and_who_is_well(
    state: str, place: str, stopped: tuple[str, ...], elections: tuple[str, ...]
) -> None:
    seen = recorded(state)
    found = outage.simulate_outage(place, around("abbc", "012"), seen, evaluate_health(seen, HealthLimits()))
    assert (found.stopped, found.elections) == (stopped, elections)
    line = outage.format_outage_impact("pc", found, 30_000)[0]
    assert mentions(line, place, *stopped, *elections) and mentions(line, 30) == bool(elections)


@pytest.mark.parametrize("place, topics", [("n0", ("first",)), ("n1", ()), ("b", ("pair",)), ("n3", ())])
def test_an_outage_names_the_topics_whose_copies_are_all_there(place: str, topics: tuple[str, ...]) -> None:
    seen, placement = recorded("whole"), ShardPlacement([shard("first", 1), shard("pair", 2, 3)])
    found = outage.simulate_outage(
        place, around("abbc", "012"), seen, evaluate_health(seen, HealthLimits()), placement
    )
    assert found.topics == topics
    assert all(topic in outage.format_outage_impact("pc", found, 30_000)[-1] for topic in topics)


def test_a_place_that_does_not_exist_is_not_called_harmless() -> None:
    seen = recorded("whole")
    with pytest.raises(Refused, check=lambda error: error.reason == "node_missing" and mentions(error, "x")):
        outage.simulate_outage("x", around("abc", "012"), seen, evaluate_health(seen, HealthLimits()))
