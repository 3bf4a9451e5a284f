# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""How strictly members are kept apart, by the nodes that there are."""

from __future__ import annotations

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import scheduling
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.scheduling import (
    HOSTNAME_LABEL,
    ZONE_LABEL,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.nodes import (
    spread,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.nodes.spread import (
    DO_NOT_SCHEDULE,
    SCHEDULE_ANYWAY,
)
from hypothesis import given
from hypothesis import strategies as st

from ..cluster.test_scheduling import Object, pod, volume

LABELS = {"app": "pc"}


def nodes(zones: str) -> list[Object]:
    """n0 and so on, one for each letter, which is its zone: a dash is none, a capital is cordoned."""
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


def wanted(replicas: int = 3) -> Object:
    template = pod(
        topologySpreadConstraints=[spread.build_spread_constraint(HOSTNAME_LABEL, SCHEDULE_ANYWAY, LABELS)]
    )
    return {"spec": {"replicas": replicas, "selector": {"matchLabels": LABELS}, "template": template}}


def how(rules: list[Object]) -> list[str]:
    return [each["whenUnsatisfiable"] for each in rules]


FOUNDED = {
    "": [SCHEDULE_ANYWAY],
    "aaa": [SCHEDULE_ANYWAY],
    "aaaa": [DO_NOT_SCHEDULE],
    "aaaA": [SCHEDULE_ANYWAY],
    "abc": [SCHEDULE_ANYWAY, SCHEDULE_ANYWAY],
    "abca": [DO_NOT_SCHEDULE, SCHEDULE_ANYWAY],
    "abcd": [DO_NOT_SCHEDULE, DO_NOT_SCHEDULE],
    "abc-": [DO_NOT_SCHEDULE],
}


@pytest.mark.parametrize("zones", FOUNDED)
def test_a_rule_is_hard_only_with_a_place_to_spare(zones: str) -> None:
    rules = spread.build_initial_spread_constraints(wanted(), nodes(zones), is_placement_unrestricted=True)
    assert how(rules) == FOUNDED[zones]
    assert (
        spread.apply_spread_option(
            spread.extract_own_spread_constraints({spread.SPREAD_CONSTRAINTS_KEY: rules}, LABELS), "auto"
        )
        == rules
    )
    assert DO_NOT_SCHEDULE not in how(
        spread.build_initial_spread_constraints(wanted(), nodes(zones), is_placement_unrestricted=False)
    )


@pytest.mark.parametrize("zones", FOUNDED)
def test_no_soft_rule_has_min_domains_which_kubernetes_refuses(zones: str) -> None:
    rules = spread.build_initial_spread_constraints(wanted(), nodes(zones), is_placement_unrestricted=True)
    soft = spread.build_initial_spread_constraints(wanted(), nodes(zones), is_placement_unrestricted=False)
    assert (
        spread.apply_spread_option(rules, SCHEDULE_ANYWAY)
        == spread.relax_spread_constraints({spread.SPREAD_CONSTRAINTS_KEY: rules})[
            spread.SPREAD_CONSTRAINTS_KEY
        ]
        == soft
    )


@given(st.text("abcd", min_size=1, max_size=9))
def test_new_volumes_are_in_as_many_zones_and_nodes_as_there_are(zones: str) -> None:
    taken: dict[str, set[str]] = {ZONE_LABEL: set(), HOSTNAME_LABEL: set()}
    for affinity in spread.assign_preferred_nodes(pod(), nodes(zones), range(3)).values():
        for term in affinity["nodeAffinity"]["preferredDuringSchedulingIgnoredDuringExecution"]:
            (wish,) = term["preference"]["matchExpressions"]
            taken[wish["key"]].update(wish["values"])
    assert (len(taken[ZONE_LABEL]), len(taken[HOSTNAME_LABEL])) == (
        min(3, len(set(zones))),
        min(3, len(zones)),
    )


def test_no_volume_is_made_outside_the_members_pool() -> None:
    pool = {
        scheduling.REQUIRED_AFFINITY_FIELD: volume(HOSTNAME_LABEL, "n2")["spec"]["nodeAffinity"]["required"]
    }
    found = spread.assign_preferred_nodes(pod(affinity={"nodeAffinity": pool}), nodes("abc"), range(3))
    assert list(found) == [0]
    assert pool.items() <= found[0]["nodeAffinity"].items() and "n0" not in str(found)
