# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Applying to existing objects preserves immutable fields and choices that other tools have made."""

from __future__ import annotations

import copy
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.deploy.existing_objects import (
    preserve_existing_fields,
)

from ...contract import CONTRACT_SET, LABELS

SELECTOR = {"selector": {"matchLabels": LABELS}}
DESIRED_PDB = {"kind": "PodDisruptionBudget", "spec": {"maxUnavailable": 1, **SELECTOR}}


@pytest.mark.parametrize(
    "live_spec, applied",
    [
        (None, DESIRED_PDB["spec"]),
        ({"maxUnavailable": 2}, DESIRED_PDB["spec"]),
        ({"minAvailable": 2, **SELECTOR}, SELECTOR),
        ({"minAvailable": "60%"}, SELECTOR),
    ],
)
def test_existing_pdb_with_min_available_does_not_also_get_max_unavailable(
    live_spec: dict[str, t.Any] | None, applied: dict[str, t.Any]
) -> None:
    """Kubernetes rejects a PodDisruptionBudget that sets both fields, so every later deploy would fail."""
    assert preserve_existing_fields(DESIRED_PDB, live_spec and {"spec": live_spec})["spec"] == applied


def test_existing_volume_claim_template_is_preserved() -> None:
    live = copy.deepcopy(CONTRACT_SET)
    pvc_spec = live["spec"]["volumeClaimTemplates"][0]["spec"]
    pvc_spec["accessModes"] = ["ReadWriteOncePod"]
    del pvc_spec["storageClassName"]
    applied = preserve_existing_fields(CONTRACT_SET, live)["spec"]
    assert [each["spec"] for each in applied["volumeClaimTemplates"]] == [pvc_spec]
    assert all(applied[key] == value for key, value in CONTRACT_SET["spec"].items() if "Claim" not in key)
    assert preserve_existing_fields(CONTRACT_SET, None) is CONTRACT_SET
