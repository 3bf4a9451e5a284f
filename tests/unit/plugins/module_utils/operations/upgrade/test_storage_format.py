# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""An unfinished update between two storage formats can be undone, and cannot be continued."""

from __future__ import annotations

import json

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import views
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import KEY_PREFIX
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.volumes import (
    data_annotations,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.upgrade import (
    storage_format,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.annotations import (
    DataAnnotation,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

PROFILE = PROFILES["v0_4"]
# Revision "8" has version 0.4.8, and so on.
UPDATING = {"staged": "x", "state": "held", "previous": "8"}
FINISHED = {**UPDATING, "state": "done", "finished": "x"}
RETURNING = {**UPDATING, "previous": "9", "returning": "8"}


def build_template(revision):
    return {"spec": {"containers": [{"name": PROFILE.container_name, "image": f"mq:v0.4.{revision}"}]}}


def build_pod(ordinal, revision, is_ready):
    metadata = {"name": f"pc-{ordinal}", "uid": "u", "labels": {"controller-revision-hash": revision}}
    status = {"conditions": [{"type": "Ready", "status": str(is_ready)}]}
    return views.parse_pod({"metadata": metadata, "status": status, **build_template(revision)}, "server")


# case -> annotations, current and update revision, the pods' revisions, whether the pods are Ready,
# the revisions that a rollback may choose, whether the update may continue
CASES = {
    "staged": (UPDATING, "89", "888", True, "8", False),
    "one member updated": (UPDATING, "89", "889", True, "8", False),
    "stopped after the last member": (UPDATING, "99", "999", True, "89", True),
    "finished": (FINISHED, "99", "999", True, "9", True),
    "finished, and now unhealthy": (FINISHED, "99", "999", False, "9", True),
    "a killed rollback": (RETURNING, "98", "998", True, "8", True),
    "kubectl set image": ({}, "89", "889", True, "8", False),
    "kubectl set image, and all crash": ({}, "89", "999", False, "89", True),
    "kubectl rollout undo": ({}, "88", "889", True, "8", True),
    "finished by hand with OnDelete": ({}, "89", "999", True, "9", True),
}


@pytest.mark.parametrize("case", CASES)
def test_unfinished_update_between_storage_formats_can_only_be_rolled_back(case):
    annotations, (current, update), running, is_ready, targets, can_continue = CASES[case]
    statefulset = {
        "metadata": {"annotations": {KEY_PREFIX + key: value for key, value in annotations.items()}},
        "spec": {"template": build_template(update)},
        "status": {"currentRevision": current, "updateRevision": update},
    }
    pods = [build_pod(ordinal, revision, is_ready) for ordinal, revision in enumerate(running)]
    assert (not storage_format.check_update_can_continue(PROFILE, statefulset, pods)) == can_continue
    for name in "789":
        target = {"metadata": {"name": name}, "data": {"spec": {"template": build_template(name)}}}
        errors, warnings = storage_format.check_rollback(PROFILE, statefulset, pods, target)
        assert [error.reason for error in errors] == ([] if name in targets else ["storage_format_moved"])
        assert bool(warnings) == (name in targets and set(running) != {name})


@pytest.mark.parametrize("written_by", ["888", "889"])
def test_pvcs_left_by_an_unfinished_storage_format_update_can_be_reused_only_with_the_old_version(written_by):
    values = [json.dumps({"image": f"mq:v0.4.{patch}", "members": 3}) for patch in written_by]
    pvcs = [
        {
            "metadata": {
                "name": f"data-{index}",
                "annotations": {data_annotations.DATA_ANNOTATION_KEY: value},
            },
            "spec": {"volumeName": "volume"},
        }
        for index, value in enumerate(values)
    ]

    def check(image):
        desired = DataAnnotation(image, 3)
        return list(data_annotations.check_pvcs_can_be_reused(PROFILE, pvcs, desired, True))

    assert check("mq:v0.4.8") == []
    (error,) = check("mq:v0.4.9")
    assert error.reason == "storage_format_moved" and "pc_image=mq:v0.4.8" in error.hint
