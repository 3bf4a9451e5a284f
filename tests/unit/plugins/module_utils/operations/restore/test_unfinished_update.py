# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The pod template with which a restore ends an unfinished update."""

from __future__ import annotations

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import names
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.restore import (
    unfinished_update,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

OLD, NEW = "robustmq:v0.4.10", "robustmq:v0.4.11"
ROLLBACK = {names.STAGED_ANNOTATION: "digest", names.ROLLBACK_ANNOTATION: "new"}


def build_template(image):
    return {"spec": {"containers": [{"name": "placement-center", "image": image}]}}


@pytest.mark.parametrize(
    "updated, ready, annotations, backup_image, owner, image",
    [
        pytest.param(1, 3, {}, OLD, "own", OLD, id="a stopped upgrade"),
        pytest.param(3, 0, {}, OLD, "own", OLD, id="all new pods crash"),
        pytest.param(3, 3, {}, OLD, "own", NEW, id="all new pods run"),
        pytest.param(1, 3, ROLLBACK, OLD, "own", NEW, id="a stopped rollback"),
        pytest.param(1, 3, {}, NEW, "own", NEW, id="a backup of the new image"),
        pytest.param(1, 3, {}, OLD, "other", NEW, id="another StatefulSet's revision"),
    ],
)
def test_restore_reverts_an_unfinished_upgrade_unless_the_backup_needs_the_new_image(
    updated, ready, annotations, backup_image, owner, image
):
    assert choose_template(updated, ready, annotations, backup_image, owner, "old") == build_template(image)


def test_backup_of_the_canary_is_restored_with_the_new_template_although_the_old_one_could_read_it():
    assert choose_template(1, 3, {}, OLD, "own", "new") == build_template(NEW)


def choose_template(updated, ready, annotations, backup_image, owner, backup_revision):
    statefulset = {
        "metadata": {"name": "pc", "uid": "own", "annotations": annotations},
        "spec": {"replicas": 3, "template": build_template(NEW)},
        "status": {
            "currentRevision": "old",
            "updateRevision": "new",
            "updatedReplicas": updated,
            "readyReplicas": ready,
        },
    }
    revision = {
        "metadata": {"name": "old", "ownerReferences": [{"uid": owner, "controller": True}]},
        "revision": 1,
        "data": {"spec": {"template": build_template(OLD)}},
    }
    return unfinished_update.choose_template(
        statefulset, [revision], PROFILES["v0_4"], backup_image, backup_revision
    )
