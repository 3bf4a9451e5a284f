# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A stored hash of a pod template stays valid when the control plane goes from Kubernetes 1.33 to 1.34."""

from __future__ import annotations

import copy
import hashlib
import json

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import history, names, views
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.hibernate import (
    decide as hibernate,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.scale import (
    decide as scale,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.scale import joins, peers
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.upgrade.stage import (
    StagedTemplate,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records import state_annotations
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from ..contract import CONTRACT_SET
from ..operations.scale.state_builders import build_step_state, describe

TEMPLATE_1_34 = CONTRACT_SET["spec"]["template"]


def convert_to_1_33(template):
    return {**template, "metadata": {**template.get("metadata", {}), "creationTimestamp": None}}


def hash_like_earlier_release(template):
    return hashlib.sha256(json.dumps(template, sort_keys=True).encode()).hexdigest()[:16]


def build_statefulset(template, **annotations):
    result = copy.deepcopy(CONTRACT_SET)
    result["spec"]["template"] = copy.deepcopy(template)
    result["metadata"] |= {
        "uid": "u",
        "annotations": {names.KEY_PREFIX + k: v for k, v in annotations.items()},
    }
    return result


STORED_HASHES = [
    hash_like_earlier_release(convert_to_1_33(TEMPLATE_1_34)),
    hash_like_earlier_release(TEMPLATE_1_34),
]


def test_pod_template_hash_is_the_same_on_kubernetes_1_33_and_1_34():
    assert (
        views.hash_pod_template(convert_to_1_33(TEMPLATE_1_34))
        == views.hash_pod_template(TEMPLATE_1_34)
        == hash_like_earlier_release(TEMPLATE_1_34)
    )


@pytest.mark.parametrize("stored", STORED_HASHES)
@pytest.mark.parametrize("served", [convert_to_1_33(TEMPLATE_1_34), TEMPLATE_1_34], ids=["1.33", "1.34"])
def test_unchanged_pod_template_matches_its_stored_hash_from_kubernetes_1_33_or_1_34(stored, served):
    live = build_statefulset(served, staged=stored, state="paused")
    view = views.parse_statefulset(live, PROFILES["contract"])
    assert view.annotations[names.STAGED_ANNOTATION] == view.template_hash
    assert not StagedTemplate(live, live, {}).changed
    assert history.has_unfinished_rollout(live)
    assert not history.has_unfinished_rollout(
        build_statefulset(served, staged=stored, finished=view.template_hash, state="paused")
    )


@pytest.mark.parametrize("stored", STORED_HASHES)
def test_pod_template_with_a_changed_image_no_longer_matches_its_stored_hash(stored):
    live = build_statefulset(TEMPLATE_1_34, staged=stored)
    live["spec"]["template"]["spec"]["containers"][0]["image"] = "another:1"
    view = views.parse_statefulset(live, PROFILES["contract"])
    assert view.annotations[names.STAGED_ANNOTATION] != view.template_hash
    assert StagedTemplate(live, live, {}).changed


def test_cluster_hibernated_on_kubernetes_1_33_finishes_waking_on_1_34():
    stored = hash_like_earlier_release(convert_to_1_33(build_step_state().statefulset["spec"]["template"]))
    record = state_annotations.HibernationRecord(
        1, 2, stored, ["pv-1", "pv-2", "pv-3"], [{}] * 3, [{"data_0": 5000}] * 3
    )
    annotations = {names.HIBERNATION_ANNOTATION: state_annotations.serialize_record_for_annotation(record)}
    action = hibernate.choose_action_to_wake_cluster(build_step_state(sts_annotations=annotations), ())
    assert action.patch["metadata"]["annotations"][names.HIBERNATION_ANNOTATION] is None


def test_scaling_that_began_on_kubernetes_1_33_continues_on_1_34_unless_the_pod_template_has_changed():
    def decide(stored_hash):
        record = state_annotations.ScalingRecord(0, stored_hash)
        annotations = {names.SCALING_ANNOTATION: state_annotations.serialize_record_for_annotation(record)}
        state = build_step_state(sts_annotations=annotations)
        return describe(scale.decide_next_scaling_action(state, joins.ScaleOptions(5, use_seed=True)))

    state = build_step_state()
    stored = hash_like_earlier_release(convert_to_1_33(state.statefulset["spec"]["template"]))
    assert decide(stored) == decide(peers.hash_template_ignoring_config(state))
    assert not decide(stored) & {"Hold", "Wait"}
    assert decide(STORED_HASHES[0]) >= {"Hold", "foreign_change"}
