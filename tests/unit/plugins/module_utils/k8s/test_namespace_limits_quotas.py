# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Only ResourceQuotas whose scopes match the new pods and PVCs can block an operation."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.namespace_limits import (
    filter_applicable_quotas,
    find_exceeded_quotas,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.quantities import parse_quantity

Object = dict[str, t.Any]
POD_WITH_REQUESTS: Object = {"containers": [{"resources": {"requests": {"cpu": "1"}}}]}
BEST_EFFORT_POD: Object = {"containers": [{"resources": {}}]}
POD_WITH_SIDECAR_LIMIT: Object = {"containers": [{}, {"resources": {"limits": {"memory": "1Mi"}}}]}
GOLD_POD: Object = {**POD_WITH_REQUESTS, "priorityClassName": "gold"}
POD_WITH_DEADLINE: Object = {**POD_WITH_REQUESTS, "activeDeadlineSeconds": 9}


def build_scope_selector(operator: str, *values: str, scope: str = "PriorityClass") -> Object:
    rule = {"scopeName": scope, "operator": operator, **({"values": list(values)} if values else {})}
    return {"scopeSelector": {"matchExpressions": [rule]}}


SCOPE_CASES: list[tuple[str, Object, Object | None, bool]] = [
    ("no scope", {}, POD_WITH_REQUESTS, True),
    ("no scope, only PVCs", {}, None, True),
    ("BestEffort, pod with requests", {"scopes": ["BestEffort"]}, POD_WITH_REQUESTS, False),
    ("BestEffort, pod without requests", {"scopes": ["BestEffort"]}, BEST_EFFORT_POD, True),
    ("a sidecar's limit counts too", {"scopes": ["BestEffort"]}, POD_WITH_SIDECAR_LIMIT, False),
    ("NotBestEffort, pod with requests", {"scopes": ["NotBestEffort"]}, POD_WITH_REQUESTS, True),
    ("Terminating, pod without a deadline", {"scopes": ["Terminating"]}, POD_WITH_REQUESTS, False),
    ("Terminating, pod with a deadline", {"scopes": ["Terminating"]}, POD_WITH_DEADLINE, True),
    ("NotTerminating, pod without a deadline", {"scopes": ["NotTerminating"]}, POD_WITH_REQUESTS, True),
    ("every scope must match", {"scopes": ["NotTerminating", "BestEffort"]}, POD_WITH_REQUESTS, False),
    ("another priority class", build_scope_selector("In", "gold"), POD_WITH_REQUESTS, False),
    ("the pod's priority class", build_scope_selector("In", "gold"), GOLD_POD, True),
    ("all but one priority class", build_scope_selector("NotIn", "gold"), GOLD_POD, False),
    ("any priority class", build_scope_selector("Exists"), POD_WITH_REQUESTS, False),
    ("no priority class", build_scope_selector("DoesNotExist"), POD_WITH_REQUESTS, True),
    ("pod scope, only PVCs", {"scopes": ["NotTerminating"]}, None, False),
    (
        "another VolumeAttributesClass",
        build_scope_selector("In", "fast", scope="VolumeAttributesClass"),
        None,
        False,
    ),
    ("unknown scope", {"scopes": ["New"]}, POD_WITH_REQUESTS, False),
]


@pytest.mark.parametrize("spec, pod, applies", [r[1:] for r in SCOPE_CASES], ids=[r[0] for r in SCOPE_CASES])
def test_quota_applies_only_when_its_scopes_match_the_pod(
    spec: Object, pod: Object | None, applies: bool
) -> None:
    quota = {"metadata": {"name": "q"}, "spec": spec, "status": {"hard": {"pods": "0"}}}
    assert filter_applicable_quotas([quota], pod) == ([quota] if applies else [])
    assert len(list(find_exceeded_quotas([quota], {"pods": parse_quantity(3)}, pod))) == applies


@pytest.mark.parametrize("name", ["pods", "count/pods"])
def test_exceeded_pod_quota_is_detected_whether_it_is_named_pods_or_count_pods(name: str) -> None:
    quota = {"metadata": {"name": "q"}, "status": {"hard": {name: "4"}, "used": {name: "2"}}}
    ((message, _rest),) = find_exceeded_quotas([quota], {"pods": parse_quantity(3)}, POD_WITH_REQUESTS)
    assert name in message and not list(
        find_exceeded_quotas([quota], {"pods": parse_quantity(2)}, POD_WITH_REQUESTS)
    )


@pytest.mark.parametrize(
    "used, requested, needed",
    [("1Gi", "2Gi", "3Gi"), ("0", "20G", "20G"), ("1", "500m", "1500m"), ("1Gi", "512Mi", "1536Mi")],
)
def test_exceeded_quota_message_names_a_sufficient_limit(used: str, requested: str, needed: str) -> None:
    quota = {"metadata": {"name": "q"}, "status": {"hard": {"r": "1"}, "used": {"r": used}}}
    ((message, _rest),) = find_exceeded_quotas([quota], {"r": parse_quantity(requested)})
    assert f" {needed} " in message
