# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Adopting a StatefulSet that another tool created: detection, applied objects, and the error before it."""

from __future__ import annotations

import copy
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.http import rest
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.deploy import plan
from ansible_collections.robustmq.placement_center.plugins.module_utils.render.changes import (
    ObjectChange,
    is_externally_created,
)

from tests.support.messages import mentions

from ...contract import CONTRACT_SET


def build_statefulset_managed_by(*managers: dict[str, t.Any]) -> dict[str, t.Any]:
    statefulset = copy.deepcopy(CONTRACT_SET)
    statefulset["metadata"]["managedFields"] = list(managers)
    return t.cast(dict[str, t.Any], statefulset)


KUBECTL_ENTRY = {"manager": "kubectl-client-side-apply", "operation": "Update"}
STATUS_ENTRY = {"manager": "kube-controller-manager", "operation": "Update", "subresource": "status"}
OWN_PATCH_ENTRY = {
    "manager": rest.FIELD_MANAGER,
    "operation": "Update",
    "fieldsV1": {"f:spec": {"f:template": {}}},
}
OWN_CREATE_ENTRY = {**OWN_PATCH_ENTRY, "fieldsV1": {"f:spec": {"f:selector": {}, "f:template": {}}}}
OWN_APPLY_ENTRY = {"manager": rest.FIELD_MANAGER, "operation": "Apply"}


@pytest.mark.parametrize(
    "managers, expected",
    [
        ((KUBECTL_ENTRY, STATUS_ENTRY), True),
        ((), True),
        ((KUBECTL_ENTRY, OWN_APPLY_ENTRY), False),
        (({**OWN_APPLY_ENTRY, "operation": "Update"},), True),
        ((KUBECTL_ENTRY, OWN_PATCH_ENTRY), True),
        ((OWN_CREATE_ENTRY,), False),
    ],
)
def test_statefulset_counts_as_created_by_another_tool_unless_this_collection_created_or_applied_it(
    managers: tuple[dict[str, t.Any], ...], expected: bool
) -> None:
    assert is_externally_created(build_statefulset_managed_by(*managers)) is expected


def test_missing_statefulset_does_not_count_as_created_by_another_tool() -> None:
    assert not is_externally_created(None)


def test_adoption_keeps_the_pod_template_update_strategy_and_config_map() -> None:
    live = build_statefulset_managed_by(KUBECTL_ENTRY)
    live["spec"]["template"]["spec"]["containers"][0]["image"] = "mine:1"
    live["spec"]["updateStrategy"] = {"type": "OnDelete"}
    others = [
        {"kind": "ConfigMap", "metadata": {"name": "c"}},
        {"kind": "Service", "metadata": {"name": "s"}},
    ]
    service, adopted = plan.build_objects_for_adoption([*others, copy.deepcopy(CONTRACT_SET)], live)
    assert service == others[1]
    assert adopted["spec"]["template"] == live["spec"]["template"] and adopted["spec"]["updateStrategy"] == {
        "type": "OnDelete"
    }
    assert adopted["spec"]["selector"] == CONTRACT_SET["spec"]["selector"]


def test_adoption_error_names_the_creator_the_planned_changes_and_the_kept_fields() -> None:
    live = build_statefulset_managed_by(KUBECTL_ENTRY, STATUS_ENTRY)
    live["spec"]["template"]["spec"]["containers"][0]["image"] = "mine:1"
    pdb = {"kind": "PodDisruptionBudget", "metadata": {"name": "b"}}
    changed = {"kind": "Service", "metadata": {"name": "s"}, "spec": {"a": 1}}
    changes = [
        ObjectChange(pdb, None, pdb),
        ObjectChange(changed, {**changed, "spec": {"a": 2}}, changed),
        ObjectChange(changed, changed, changed),
    ]
    error = plan.build_adoption_required_error(live, changes, CONTRACT_SET["spec"]["template"])
    assert error.reason == "set_foreign"
    assert mentions(error, "placement-center", "kubectl-client-side-apply", "spec.containers[0].image")
    assert (
        mentions(error, "PodDisruptionBudget b", "Service s (spec.a)") and str(error).count("Service s") == 1
    )
