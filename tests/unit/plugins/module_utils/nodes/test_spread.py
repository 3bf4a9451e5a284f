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
from ansible_collections.robustmq.placement_center.plugins.module_utils.nodes.spread import AUTO, HARD, SOFT
from hypothesis import given
from hypothesis import strategies as st

from ..cluster.test_places import Object, pod, volume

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
    template = pod(topologySpreadConstraints=[spread.rule(HOSTNAME_LABEL, SOFT, LABELS)])
    return {"spec": {"replicas": replicas, "selector": {"matchLabels": LABELS}, "template": template}}


def how(rules: list[Object]) -> list[str]:
    return [each["whenUnsatisfiable"] for each in rules]


FOUNDED = {
    "": [SOFT],
    "aaa": [SOFT],
    "aaaa": [HARD],
    "aaaA": [SOFT],
    "abc": [SOFT, SOFT],
    "abca": [HARD, SOFT],
    "abcd": [HARD, HARD],
    "abc-": [HARD],
}


@pytest.mark.parametrize("zones", FOUNDED)
def test_a_rule_is_hard_only_with_a_place_to_spare(zones: str) -> None:
    rules = spread.founded(wanted(), nodes(zones), free=True)
    assert how(rules) == FOUNDED[zones]
    assert spread.as_asked(spread.kept({spread.RULES: rules}, LABELS), AUTO) == rules
    assert HARD not in how(spread.founded(wanted(), nodes(zones), free=False))


@pytest.mark.parametrize("zones", FOUNDED)
def test_no_soft_rule_has_min_domains_which_kubernetes_refuses(zones: str) -> None:
    rules = spread.founded(wanted(), nodes(zones), free=True)
    soft = spread.founded(wanted(), nodes(zones), free=False)
    assert spread.as_asked(rules, SOFT) == spread.elsewhere({spread.RULES: rules})[spread.RULES] == soft


@given(st.text("abcd", min_size=1, max_size=9))
def test_new_volumes_are_in_as_many_zones_and_nodes_as_there_are(zones: str) -> None:
    taken: dict[str, set[str]] = {ZONE_LABEL: set(), HOSTNAME_LABEL: set()}
    for affinity in spread.dealt(pod(), nodes(zones), range(3)).values():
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
    found = spread.dealt(pod(affinity={"nodeAffinity": pool}), nodes("abc"), range(3))
    assert list(found) == [0]
    assert pool.items() <= found[0]["nodeAffinity"].items() and "n0" not in str(found)
