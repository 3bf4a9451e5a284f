# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Evaluates label selectors. Pure."""

from __future__ import annotations

import typing as t

from ..aliases import Object


def matches_selector(selector: Object | None, labels: t.Mapping[str, str]) -> bool:
    """Does a label selector take in what has these labels? None takes in nothing, an empty one everything."""
    if selector is None:
        return False
    tests: dict[str, t.Callable[[str | None, list[str]], bool]] = {
        "In": lambda value, values: value in values,
        "NotIn": lambda value, values: value not in values,
        "Exists": lambda value, values: value is not None,
        "DoesNotExist": lambda value, values: value is None,
    }

    def fits(rule: Object) -> bool:
        test = tests[rule["operator"]]
        return test(labels.get(rule["key"]), rule.get("values") or [])

    wanted: Object = selector.get("matchLabels") or {}
    if any(labels.get(key) != value for key, value in wanted.items()):
        return False
    return all(fits(rule) for rule in selector.get("matchExpressions") or [])


# Where an object says which pods it is about.
SELECTOR_FIELD_BY_KIND = {
    "Service": "selector",
    "PodDisruptionBudget": "selector",
    "NetworkPolicy": "podSelector",
}


def selects_other_pods(obj: Object, labels: t.Mapping[str, str]) -> bool:
    """Is it about other pods than these? Whoever moves to another cluster leads the clients' service there,
    and takes the one before down.
    """
    kind = obj["kind"]
    selector = (obj.get("spec") or {}).get(SELECTOR_FIELD_BY_KIND.get(kind, ""))
    if kind == "Service":
        selector = selector and {"matchLabels": selector}
    return bool(selector) and not matches_selector(selector, labels)
