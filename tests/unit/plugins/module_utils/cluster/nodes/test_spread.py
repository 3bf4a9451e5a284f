# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""How strict the members' topology spread constraints are, depending on the available nodes."""

from __future__ import annotations

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.nodes import (
    scheduling,
    spread,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.nodes.scheduling import (
    HOSTNAME_LABEL,
    ZONE_LABEL,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.nodes.spread import (
    DO_NOT_SCHEDULE,
    SCHEDULE_ANYWAY,
)
from hypothesis import given
from hypothesis import strategies as st

from ..test_scheduling import Object, build_pinned_volume, build_pod_on_node

LABELS = {"app": "pc"}


def build_zoned_nodes(zones: str) -> list[Object]:
    """Return nodes n0, n1 and so on, one for each letter.

    The letter is the node's zone. A dash means no zone, and a capital letter means that the node is cordoned.
    """
    return [
        {
            "metadata": {
                "name": f"n{n}",
                "labels": {HOSTNAME_LABEL: f"n{n}"} | ({} if zone == "-" else {ZONE_LABEL: zone.lower()}),
            },
            "spec": {"unschedulable": zone.isupper()},
            "status": {"conditions": [{"type": "Ready", "status": "True"}]},
        }
        for n, zone in enumerate(zones)
    ]


def build_spread_statefulset(replicas: int = 3) -> Object:
    template = build_pod_on_node(
        topologySpreadConstraints=[spread.build_spread_constraint(HOSTNAME_LABEL, SCHEDULE_ANYWAY, LABELS)]
    )
    return {"spec": {"replicas": replicas, "selector": {"matchLabels": LABELS}, "template": template}}


def list_strictness(rules: list[Object]) -> list[str]:
    return [each["whenUnsatisfiable"] for each in rules]


STRICTNESS_BY_ZONES = {
    "": [SCHEDULE_ANYWAY],
    "aaa": [SCHEDULE_ANYWAY],
    "aaaa": [DO_NOT_SCHEDULE],
    "aaaA": [SCHEDULE_ANYWAY],
    "abc": [SCHEDULE_ANYWAY, SCHEDULE_ANYWAY],
    "abca": [DO_NOT_SCHEDULE, SCHEDULE_ANYWAY],
    "abcd": [DO_NOT_SCHEDULE, DO_NOT_SCHEDULE],
    "abc-": [DO_NOT_SCHEDULE],
}


@pytest.mark.parametrize("zones", STRICTNESS_BY_ZONES)
def test_spread_constraint_is_hard_only_with_more_nodes_or_zones_than_members(zones: str) -> None:
    rules = spread.build_initial_spread_constraints(
        build_spread_statefulset(), build_zoned_nodes(zones), is_placement_unrestricted=True
    )
    assert list_strictness(rules) == STRICTNESS_BY_ZONES[zones]
    assert (
        spread.apply_spread_option(
            spread.extract_own_spread_constraints({spread.SPREAD_CONSTRAINTS_KEY: rules}, LABELS), "auto"
        )
        == rules
    )
    assert DO_NOT_SCHEDULE not in list_strictness(
        spread.build_initial_spread_constraints(
            build_spread_statefulset(), build_zoned_nodes(zones), is_placement_unrestricted=False
        )
    )


@pytest.mark.parametrize("zones", STRICTNESS_BY_ZONES)
def test_relaxed_spread_constraint_has_no_min_domains_which_kubernetes_would_reject(zones: str) -> None:
    rules = spread.build_initial_spread_constraints(
        build_spread_statefulset(), build_zoned_nodes(zones), is_placement_unrestricted=True
    )
    soft = spread.build_initial_spread_constraints(
        build_spread_statefulset(), build_zoned_nodes(zones), is_placement_unrestricted=False
    )
    assert (
        spread.apply_spread_option(rules, SCHEDULE_ANYWAY)
        == spread.relax_spread_constraints({spread.SPREAD_CONSTRAINTS_KEY: rules})[
            spread.SPREAD_CONSTRAINTS_KEY
        ]
        == soft
    )


@given(st.text("abcd", min_size=1, max_size=9))
def test_new_volumes_are_spread_over_as_many_zones_and_nodes_as_possible(zones: str) -> None:
    taken: dict[str, set[str]] = {ZONE_LABEL: set(), HOSTNAME_LABEL: set()}
    for affinity in spread.assign_preferred_nodes(
        build_pod_on_node(), build_zoned_nodes(zones), range(3)
    ).values():
        for term in affinity["nodeAffinity"]["preferredDuringSchedulingIgnoredDuringExecution"]:
            (expression,) = term["preference"]["matchExpressions"]
            taken[expression["key"]].update(expression["values"])
    assert (len(taken[ZONE_LABEL]), len(taken[HOSTNAME_LABEL])) == (
        min(3, len(set(zones))),
        min(3, len(zones)),
    )


def test_no_volume_is_placed_outside_the_members_required_node_affinity() -> None:
    pool = {
        scheduling.REQUIRED_AFFINITY_FIELD: build_pinned_volume(HOSTNAME_LABEL, "n2")["spec"]["nodeAffinity"][
            "required"
        ]
    }
    affinities = spread.assign_preferred_nodes(
        build_pod_on_node(affinity={"nodeAffinity": pool}), build_zoned_nodes("abc"), range(3)
    )
    assert list(affinities) == [0]
    assert pool.items() <= affinities[0]["nodeAffinity"].items() and "n0" not in str(affinities)


@pytest.mark.parametrize(
    "zones, places, is_kept",
    [
        ("aabc", "n0 n2 n3", True),
        ("aabc", "a a b", True),
        ("aabc", "- - -", True),
        ("abc", "n0 n1 n2", False),
        ("abcD", "n0 n1 n2", False),
        ("aabc", "n0 n0 n3", False),
        ("aabc", "a b b", False),
        ("aabc", "n0 a b", False),
        ("", "- - -", False),
    ],
)
def test_restored_members_keep_a_hard_constraint_only_if_each_has_a_node_and_one_is_spare(
    zones: str, places: str, is_kept: bool
) -> None:
    constraint = spread.build_spread_constraint(HOSTNAME_LABEL, DO_NOT_SCHEDULE, LABELS) | {"minDomains": 3}
    template = build_pod_on_node(topologySpreadConstraints=[constraint])
    volumes = [
        {} if place == "-" else build_pinned_volume(HOSTNAME_LABEL if place[1:] else ZONE_LABEL, place)
        for place in places.split()
    ]
    assert spread.can_keep_hard_constraints(template, build_zoned_nodes(zones), volumes) is is_kept
