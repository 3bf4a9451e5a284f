# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Evaluates label selectors. Pure."""

from __future__ import annotations

from collections.abc import Callable, Mapping

from ..base.aliases import Object


def matches_selector(selector: Object | None, labels: Mapping[str, str]) -> bool:
    """Return whether the labels match a selector. None matches nothing, and an empty selector matches all."""
    if selector is None:
        return False
    test_by_operator: dict[str, Callable[[str | None, list[str]], bool]] = {
        "In": lambda value, values: value in values,
        "NotIn": lambda value, values: value not in values,
        "Exists": lambda value, values: value is not None,
        "DoesNotExist": lambda value, values: value is None,
    }

    def matches_expression(rule: Object) -> bool:
        test = test_by_operator[rule["operator"]]
        return test(labels.get(rule["key"]), rule.get("values") or [])

    match_labels: Object = selector.get("matchLabels") or {}
    if any(labels.get(key) != value for key, value in match_labels.items()):
        return False
    return all(matches_expression(rule) for rule in selector.get("matchExpressions") or [])


# Kind -> the spec field that selects its pods.
SELECTOR_FIELD_BY_KIND = {
    "Service": "selector",
    "PodDisruptionBudget": "selector",
    "NetworkPolicy": "podSelector",
}


def has_non_matching_pod_selector(obj: Object, labels: Mapping[str, str]) -> bool:
    """Return whether a Service, PodDisruptionBudget or NetworkPolicy has a selector that misses the labels.

    For example, a user who migrates to a new cluster points the client Service at the new pods before
    destroying the old cluster.
    """
    kind = obj["kind"]
    selector = (obj.get("spec") or {}).get(SELECTOR_FIELD_BY_KIND.get(kind, ""))
    if kind == "Service":
        selector = selector and {"matchLabels": selector}
    return bool(selector) and not matches_selector(selector, labels)
