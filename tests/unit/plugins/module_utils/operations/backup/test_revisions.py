# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Backups while the members run two revisions. In a string such as "aab", each letter is one member's."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import names
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health import evaluation
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.backup import (
    cold,
    plan,
    revisions,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from ...cluster.test_evaluation import LIMITS
from ...cluster.volumes.test_findings import build_storage_observation
from .test_plan import COLD_OPTIONS, SNAPSHOT_OPTIONS, build_cluster_state

PROFILE = PROFILES["v0_4"]
OLD, NEW = "robustmq:v0.4.10", "robustmq:v0.4.11"
ON_DELETE = None  # in place of a partition


def observe(running, partition=2, **fields):
    """Return an observation of an update from revision a to revision b."""
    state = build_cluster_state()
    strategy = "OnDelete" if partition is ON_DELETE else "RollingUpdate"
    sts = replace(state.sts, first_ordinal=0, current_revision="a", update_revision="b", strategy=strategy)
    members = [
        replace(each, pod=replace(each.pod, revision=name)) for each, name in zip(state.members, running)
    ]
    return replace(state, sts=replace(sts, partition=partition or 0, **fields), members=tuple(members))


@pytest.mark.parametrize(
    "state, allows_snapshot, allows_cold",
    [
        pytest.param(observe("aab"), True, True, id="a canary waits"),
        pytest.param(observe("abb", 1), True, True, id="an update is paused"),
        pytest.param(observe("aab", ON_DELETE), True, True, id="the last member is the canary"),
        pytest.param(observe("aba", ON_DELETE), True, True, id="another member is the canary"),
        pytest.param(observe("aab", 3), True, False, id="the canary would be downgraded"),
        pytest.param(observe("bba", ON_DELETE), True, False, id="the stop would end the update"),
        pytest.param(observe("bba", 3), True, False, id="the stop would end a partitioned update"),
        pytest.param(observe("abc", ON_DELETE), True, False, id="no partition gives the third revision"),
        pytest.param(observe("aaa", 3), False, False, id="the template is only staged"),
        pytest.param(observe("aab", 1), False, False, id="Kubernetes is about to replace a member"),
    ],
)
def test_backup_runs_beside_a_resting_update_unless_a_member_would_change_its_revision(
    state, allows_snapshot, allows_cold
):
    health = evaluation.evaluate_health(state, LIMITS)
    for options, is_allowed in ((SNAPSHOT_OPTIONS, allows_snapshot), (COLD_OPTIONS, allows_cold)):
        errors = plan.list_failed_preconditions(state, health, build_storage_observation(), LIMITS, options)
        assert [error.reason for error in errors] == ([] if is_allowed else ["revisions_differ"])


@pytest.mark.parametrize(
    "state, requested, ordinal",
    [
        pytest.param(observe("bbb"), None, 2, id="no update"),
        pytest.param(observe("aab"), None, 1, id="a follower of the old revision"),
        pytest.param(observe("abb", 1), None, 0, id="only the leader has the old revision"),
        pytest.param(observe("aab"), 2, 2, id="the user asks for the canary"),
        pytest.param(observe("aab", annotations={names.ROLLBACK_ANNOTATION: "b"}), None, 2, id="a rollback"),
    ],
)
def test_backup_prefers_a_member_whose_revision_survives_a_rollback(state, requested, ordinal):
    health, options = evaluation.evaluate_health(state, LIMITS), replace(SNAPSHOT_OPTIONS, ordinal=requested)
    assert plan.choose_source_member(state, health, LIMITS, options).ordinal == ordinal


def build_template(image, config_map):
    container = {"name": "placement-center", "image": image}
    return {
        "spec": {
            "containers": [container],
            "volumes": [{"name": "config", "configMap": {"name": config_map}}],
        }
    }


def choose_revision(copied, old_image=OLD, known="a"):
    statefulset = {
        "metadata": {"name": "pc", "uid": "u", "annotations": {names.STAGED_ANNOTATION: "digest"}},
        "spec": {"template": build_template(NEW, "pc-config-b"), "updateStrategy": {"type": "OnDelete"}},
        "status": {"updateRevision": "b"},
    }
    templates, members = {known: build_template(old_image, "pc-config-a")}, observe("aab").members
    return revisions.choose_saved_revision(
        statefulset, templates, PROFILE, [members[each] for each in copied]
    )


@pytest.mark.parametrize(
    "copied, old_image, name, image, ordinal",
    [
        pytest.param([1], OLD, "a", OLD, 1, id="an old member"),
        pytest.param([2], OLD, "b", NEW, 2, id="the canary"),
        pytest.param([1, 0, 2], NEW, "a", NEW, 1, id="all members, and only a setting is new"),
        pytest.param(
            [1, 0, 2], OLD, "b", NEW, 2, id="all members, and the old image cannot read the canary's"
        ),
        pytest.param([2, 0, 1], OLD, "b", NEW, 2, id="all members, beginning with the canary"),
    ],
)
def test_backup_stores_the_template_of_the_copied_member_without_the_update(
    copied, old_image, name, image, ordinal
):
    saved = choose_revision(copied, old_image)
    assert (saved.name, saved.ordinal) == (name, ordinal)
    assert saved.statefulset["spec"] == {
        "template": build_template(image, f"pc-config-{name}"),
        "updateStrategy": {"type": "RollingUpdate", "rollingUpdate": {"partition": 0}},
    }


def test_backup_fails_if_the_template_of_the_copied_member_is_unknown():
    with pytest.raises(Refused, match="ControllerRevision a"):
        choose_revision([1], known="other")


@pytest.mark.parametrize("copied, text", [(1, "old"), (2, "new")])
def test_backup_stores_the_configuration_of_the_copied_member(copied, text):
    objects = [
        {"kind": "ConfigMap", "metadata": {"name": name}, "data": {"server.toml": content}}
        for name, content in (("pc-config", "new"), ("pc-config-a", "old"))
    ]
    matched = revisions.match_config_to_revision(objects, choose_revision([copied]), PROFILE)
    assert [obj["data"]["server.toml"] for obj in matched] == [text, "old"]


@pytest.mark.parametrize(
    "replicas, partition, revision, has_pod, spec, is_last",
    [
        pytest.param(2, 3, None, False, {"replicas": 3}, True, id="the strategy was not replaced"),
        pytest.param(2, 3, "b", True, {"replicas": 3}, False, id="the member is stopped"),
        pytest.param(3, 3, "b", False, None, False, id="the member has no pod yet"),
        pytest.param(
            3,
            3,
            "b",
            True,
            {"updateStrategy": {"type": "OnDelete", "rollingUpdate": None}},
            True,
            id="the member has a pod",
        ),
        pytest.param(3, 2, "b", True, {}, True, id="an update has continued"),
        pytest.param(3, 3, "c", True, {}, True, id="another update was staged"),
        pytest.param(5, 3, None, True, {}, True, id="another client has scaled"),
    ],
)
def test_cold_backup_returns_to_on_delete_only_after_the_member_has_its_pod(
    replicas, partition, revision, has_pod, spec, is_last
):
    annotations = {names.COLD_REPLICAS_ANNOTATION: "3"}
    annotations |= {names.COLD_STRATEGY_ANNOTATION: revision} if revision else {}
    statefulset = {
        "metadata": {"resourceVersion": "7", "annotations": annotations},
        "spec": {"replicas": replicas, "updateStrategy": {"rollingUpdate": {"partition": partition}}},
        "status": {"currentRevision": "a", "updateRevision": "b"},
    }
    patch = cold.build_restart_patch(statefulset, has_pod)
    assert (patch and patch["spec"]) == spec
    if patch:
        assert patch["metadata"]["resourceVersion"] == "7"
        assert (names.COLD_REPLICAS_ANNOTATION in patch["metadata"]["annotations"]) == is_last
