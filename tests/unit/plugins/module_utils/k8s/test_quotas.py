# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Only quotas that count what we make stand in the way of it."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.namespace_limits import (
    filter_applicable_quotas,
    find_exceeded_quotas,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.quantities import parse_quantity

Object = dict[str, t.Any]
ASKS: Object = {"containers": [{"resources": {"requests": {"cpu": "1"}}}]}
MODEST: Object = {"containers": [{"resources": {}}]}
BY_SIDECAR: Object = {"containers": [{}, {"resources": {"limits": {"memory": "1Mi"}}}]}
GOLD: Object = {**ASKS, "priorityClassName": "gold"}
ENDS: Object = {**ASKS, "activeDeadlineSeconds": 9}


def of_class(operator: str, *values: str, scope: str = "PriorityClass") -> Object:
    rule = {"scopeName": scope, "operator": operator, **({"values": list(values)} if values else {})}
    return {"scopeSelector": {"matchExpressions": [rule]}}


ROWS: list[tuple[str, Object, Object | None, bool]] = [
    ("no scope", {}, ASKS, True),
    ("no scope, and claims alone", {}, None, True),
    ("pods that ask for nothing, and ours ask", {"scopes": ["BestEffort"]}, ASKS, False),
    ("pods that ask for nothing, and ours do not", {"scopes": ["BestEffort"]}, MODEST, True),
    ("a sidecar's limit counts too", {"scopes": ["BestEffort"]}, BY_SIDECAR, False),
    ("pods that ask", {"scopes": ["NotBestEffort"]}, ASKS, True),
    ("pods that end", {"scopes": ["Terminating"]}, ASKS, False),
    ("pods that end, and ours does", {"scopes": ["Terminating"]}, ENDS, True),
    ("pods that stay", {"scopes": ["NotTerminating"]}, ASKS, True),
    ("every scope has to fit", {"scopes": ["NotTerminating", "BestEffort"]}, ASKS, False),
    ("another priority class", of_class("In", "gold"), ASKS, False),
    ("our priority class", of_class("In", "gold"), GOLD, True),
    ("all but one priority class", of_class("NotIn", "gold"), GOLD, False),
    ("any priority class", of_class("Exists"), ASKS, False),
    ("pods without one", of_class("DoesNotExist"), ASKS, True),
    ("pods, where claims alone are made", {"scopes": ["NotTerminating"]}, None, False),
    ("claims of a class that ours lack", of_class("In", "fast", scope="VolumeAttributesClass"), None, False),
    ("a scope that nobody knows yet", {"scopes": ["New"]}, ASKS, False),
]


@pytest.mark.parametrize("spec, pod, counts", [r[1:] for r in ROWS], ids=[r[0] for r in ROWS])
def test_which_quotas_count(spec: Object, pod: Object | None, counts: bool) -> None:
    quota = {"metadata": {"name": "q"}, "spec": spec, "status": {"hard": {"pods": "0"}}}
    assert filter_applicable_quotas([quota], pod) == ([quota] if counts else [])
    assert len(list(find_exceeded_quotas([quota], {"pods": parse_quantity(3)}, pod))) == counts


@pytest.mark.parametrize("name", ["pods", "count/pods"])
def test_pods_are_counted_under_two_names(name: str) -> None:
    quota = {"metadata": {"name": "q"}, "status": {"hard": {name: "4"}, "used": {name: "2"}}}
    ((said, _more),) = find_exceeded_quotas([quota], {"pods": parse_quantity(3)}, ASKS)
    assert name in said and not list(find_exceeded_quotas([quota], {"pods": parse_quantity(2)}, ASKS))


@pytest.mark.parametrize(
    "used, more, needed",
    [("1Gi", "2Gi", "3Gi"), ("0", "20G", "20G"), ("1", "500m", "1500m"), ("1Gi", "512Mi", "1536Mi")],
)
def test_the_message_names_a_limit_that_is_enough(used: str, more: str, needed: str) -> None:
    quota = {"metadata": {"name": "q"}, "status": {"hard": {"r": "1"}, "used": {"r": used}}}
    ((message, _more),) = find_exceeded_quotas([quota], {"r": parse_quantity(more)})
    assert f" {needed} " in message
