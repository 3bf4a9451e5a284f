# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is applied to objects that are there: what is for life, and what others have decided, stays."""

from __future__ import annotations

import copy
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.deploy.existing_objects import (
    preserve_existing_fields,
)

from ..contract import CONTRACT_SET, LABELS

SELECTOR = {"selector": {"matchLabels": LABELS}}
OURS = {"kind": "PodDisruptionBudget", "spec": {"maxUnavailable": 1, **SELECTOR}}


@pytest.mark.parametrize(
    "theirs, applied",
    [
        (None, OURS["spec"]),
        ({"maxUnavailable": 2}, OURS["spec"]),
        ({"minAvailable": 2, **SELECTOR}, SELECTOR),
        ({"minAvailable": "60%"}, SELECTOR),
    ],
)
def test_a_budget_in_other_words_stays(theirs: dict[str, t.Any] | None, applied: dict[str, t.Any]) -> None:
    """Kubernetes refuses one that says both, and with it every further deployment."""
    assert preserve_existing_fields(OURS, theirs and {"spec": theirs})["spec"] == applied


def test_a_claim_template_is_for_life() -> None:
    live = copy.deepcopy(CONTRACT_SET)
    claim = live["spec"]["volumeClaimTemplates"][0]["spec"]
    claim["accessModes"] = ["ReadWriteOncePod"]
    del claim["storageClassName"]
    applied = preserve_existing_fields(CONTRACT_SET, live)["spec"]
    assert [each["spec"] for each in applied["volumeClaimTemplates"]] == [claim]
    assert all(applied[key] == value for key, value in CONTRACT_SET["spec"].items() if "Claim" not in key)
    assert preserve_existing_fields(CONTRACT_SET, None) is CONTRACT_SET
