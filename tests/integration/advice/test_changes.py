# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hints of the playbooks that change members: upgrade, restart, scale, expand and replace_member."""

from __future__ import annotations

import json
import re
import uuid

from tests.integration.support.cluster import NAME, XFS, kubectl
from tests.integration.support.playbooks.restore_runs import read_bound_pv_names
from tests.integration.support.playbooks.upgrade_runs import (
    IMAGE_PREFIX,
    read_member_versions,
    read_pod_uid,
    start_upgrade,
    wait_for_pod_deletion,
)
from tests.integration.support.playbooks.user import Advice, list_commands


def change_environment(user):
    """Put a new environment variable into the user's variables, so that an upgrade restarts every member."""
    user.variables["pc_env"] = {"CHANGE": f"v{uuid.uuid4().hex}"}


def assert_rolled_out(user):
    user.assert_no_problem("revisions_differ")
    for ordinal in user.cluster.ordinals:
        pod = user.cluster.get("pod", f"{NAME}-{ordinal}")
        assert user.variables["pc_env"]["CHANGE"] in json.dumps(pod["spec"])


def test_downgrade(user):
    advice = user.fail("downgrade", "upgrade", "--check", pc_image=f"{IMAGE_PREFIX}0.3.0")
    assert user.paste(advice, "pc_allow_downgrade=true").changed


def test_version_unknown(user):
    advice = user.fail("version_unknown", "upgrade", "--check", pc_image=f"{IMAGE_PREFIX}nightly")
    assert user.paste(advice, "pc_allow_unknown_version=true").changed


def test_image_unavailable(user):
    advice = user.fail("image_unavailable", "upgrade", pc_image=f"{IMAGE_PREFIX}0.4.10")
    assert "0.4.10" in advice.message and "image name" in advice.hint
    user.variables["pc_image"] = f"{IMAGE_PREFIX}0.4.1"
    user.succeed("upgrade")
    assert read_member_versions(user.cluster) == ["0.4.1"] * 3


def test_pod_crashing_after_an_upgrade_to_a_broken_image(user):
    versions = read_member_versions(user.cluster)
    broken = {"pc_image": f"{IMAGE_PREFIX}0.4.2-exit-at-start", "pc_allow_unknown_version": True}
    user.paste(user.fail("pod_crashing", "upgrade", **broken), "rollback")
    user.assert_no_problem("revisions_differ")
    assert read_member_versions(user.cluster) == versions


def test_paused(user):
    user.succeed("pause")
    change_environment(user)
    user.paste(Advice("", "", list_commands(user.succeed("upgrade"))), "pc_paused=false")
    user.succeed("upgrade")
    assert_rolled_out(user)


def test_revisions_differ_after_a_canary(user):
    change_environment(user)
    user.succeed("upgrade", pc_canary=True)
    advice = user.diagnose("revisions_differ")
    assert "robustmq.placement_center.upgrade" in advice.hint
    user.succeed("upgrade")
    assert_rolled_out(user)


def test_operation_running_and_budget_closed(user):
    change_environment(user)
    other = start_upgrade(user.cluster, pc_env=user.variables["pc_env"], pc_stable_seconds=60)
    try:
        wait_for_pod_deletion(user.cluster, other, 2)
        user.assert_no_problem()
        assert "15 seconds" in user.fail("operation_running", "upgrade").hint
    finally:
        other.kill()
    assert "run it again" in user.diagnose("budget_closed").hint
    user.succeed("upgrade")
    assert_rolled_out(user)
    user.assert_no_problem("budget_closed")


def test_foreign_change(user):
    namespace = ("-n", user.cluster.namespace)
    before = read_pod_uid(user.cluster, 2)
    template = {"metadata": {"annotations": {"changed-by": "hand"}}}
    patch = {"spec": {"updateStrategy": {"rollingUpdate": {"partition": 2}}, "template": template}}
    kubectl("patch", "statefulset", NAME, *namespace, "-p", json.dumps(patch))
    user.diagnose("revisions_differ")
    user.assert_no_problem()
    assert read_pod_uid(user.cluster, 2) != before
    change_environment(user)
    user.paste(user.fail("foreign_change", "upgrade"), "rollout undo")
    user.assert_no_problem()
    user.succeed("upgrade")
    assert_rolled_out(user)


def test_ordinal_unknown(user):
    advice = user.fail("ordinal_unknown", "restart", pc_ordinal=3)
    highest = max(int(number) for number in re.findall(r"\b[0-2]\b", advice.message))
    before = read_pod_uid(user.cluster, highest)
    user.succeed("restart", pc_ordinal=highest)
    assert read_pod_uid(user.cluster, highest) != before


def test_nothing_to_replace(user):
    before = read_bound_pv_names(user.cluster)[1]
    advice = user.fail("nothing_to_replace", "replace_member", pc_ordinal=1)
    assert "pc_discard" in advice.hint
    user.succeed("replace_member", pc_ordinal=1, pc_discard=f"{NAME}-1")
    assert read_bound_pv_names(user.cluster)[1] != before


def test_replicas_too_few(user):
    advice = user.fail("replicas_too_few", "scale", pc_replicas=1)
    assert user.paste(advice, "pc_replicas=3").changed == 0


def test_not_expandable(new_user):
    name = new_user.cluster.namespace
    storage_class = {
        "apiVersion": "storage.k8s.io/v1",
        "kind": "StorageClass",
        "metadata": {"name": name},
        "provisioner": "ebs.csi.aws.com",
        "parameters": XFS["pc_storage_parameters"],
    }
    kubectl("create", "-f", "-", text=json.dumps(storage_class))
    try:
        new_user.succeed("deploy", pc_storage_class=name, pc_storage_class_managed=False)
        new_user.paste(new_user.fail("not_expandable", "expand", pc_storage_size="2Gi"), "kubectl")
        new_user.succeed("expand", pc_storage_size="2Gi")
        pvcs = new_user.cluster.get("pvc")["items"]
        assert {pvc["status"]["capacity"]["storage"] for pvc in pvcs} == {"2Gi"}
    finally:
        kubectl("delete", "storageclass", name)
