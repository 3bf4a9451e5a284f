# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster on a release with an earlier storage format: only the change of the format is rejected.

The checks go by the image's tag. Both tags are the same reference member, so no data is ever misread here.
"""

from __future__ import annotations

import json

import pytest

from testbed import images
from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.members.messages import Messages
from tests.integration.support.playbooks.upgrade_runs import (
    STEP_TIMEOUTS,
    list_unready_members,
    read_member_versions,
    wait_for_condition,
)

OLD, NEW = "ghcr.io/robustmq/robustmq:v0.4.8", "ghcr.io/robustmq/robustmq:v0.4.11"
pytestmark = pytest.mark.long


@pytest.fixture
def messages(cluster):
    images.run_ctr("images", "tag", "--force", NEW, OLD)
    cluster.profile, cluster.ordinals = "v0_4", (1, 2, 3)
    cluster.play_successfully("deploy", pc_image=OLD)
    published = Messages(cluster)
    published.publish(topics=3)
    return published


def play(cluster, playbook, **variables):
    return cluster.play_successfully(playbook, quick=False, **STEP_TIMEOUTS | variables)


def assert_rejected(cluster, playbook, **variables):
    before = cluster.get("statefulset", NAME)["metadata"]["generation"], read_member_versions(cluster)
    failure = cluster.play(playbook, **variables).failure()
    assert failure["reason"] == "storage_format_moved", failure
    assert (
        cluster.get("statefulset", NAME)["metadata"]["generation"],
        read_member_versions(cluster),
    ) == before
    return failure


def update_with_kubectl(cluster, partition):
    spec = {
        "updateStrategy": {"type": "RollingUpdate", "rollingUpdate": {"partition": partition}},
        "template": {"spec": {"containers": [{"name": NAME, "image": NEW}]}},
    }
    kubectl("patch", "statefulset", NAME, "-n", cluster.namespace, "-p", json.dumps({"spec": spec}))
    expected = [OLD] * partition + [NEW] * (3 - partition)
    wait_for_condition(
        lambda: read_member_versions(cluster) == expected and not list_unready_members(cluster), "the update"
    )


def test_upgrade_rejects_a_new_storage_format_and_rollback_undoes_a_partial_kubectl_update_to_it(
    cluster, messages
):
    assert_rejected(cluster, "upgrade", pc_image=NEW, pc_allow_downgrade=True, pc_allow_unknown_version=True)
    assert_rejected(cluster, "deploy", pc_image=NEW)
    assert cluster.play_successfully("deploy", pc_image=OLD).changed == 0
    assert play(cluster, "upgrade", pc_image=OLD, pc_env={"CHANGED": "1"}).changed
    play(cluster, "restart", pc_ordinal=2)

    update_with_kubectl(cluster, partition=2)
    assert_rejected(cluster, "upgrade", pc_image=NEW)
    assert cluster.run_module("pc_partition_step", to="all")["reason"] == "storage_format_moved"
    assert "storage_format_moved" in play(cluster, "rollback").output
    assert read_member_versions(cluster) == [OLD] * 3 and messages.count_lost() == {}
    assert play(cluster, "rollback").changed == 0  # a repeated rollback must not return to the new version


def test_backup_in_an_old_storage_format_is_restored_with_its_own_image_after_an_update(cluster, messages):
    backup_id = play(cluster, "backup").last_result("pc_backup")["id"]
    restore = {"pc_backup_id": backup_id, "pc_confirm": NAME, "pc_confirm_backup": backup_id}
    update_with_kubectl(cluster, partition=0)
    assert_rejected(cluster, "rollback")
    assert OLD in assert_rejected(cluster, "restore", **restore)["hint"]
    play(cluster, "drill")

    play(cluster, "destroy", pc_confirm=NAME)
    play(cluster, "restore", **restore)
    assert read_member_versions(cluster) == [OLD] * 3 and messages.count_lost() == {}
