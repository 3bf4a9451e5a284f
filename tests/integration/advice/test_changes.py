# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hints of the playbooks that change members: upgrade, restart, scale and replace_member."""

from __future__ import annotations

import json
import re
import uuid

from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.playbooks.restore_runs import read_bound_pv_names
from tests.integration.support.playbooks.upgrade_runs import (
    IMAGE_PREFIX,
    read_member_versions,
    read_pod_uid,
    start_upgrade,
    wait_for_condition,
    wait_for_restart,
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


def test_downgrade_hint_offers_a_command_that_allows_the_downgrade(user):
    advice = user.fail("downgrade", "upgrade", "--check", pc_image=f"{IMAGE_PREFIX}0.3.0")
    assert user.paste(advice, "pc_allow_downgrade=true").changed


def test_version_unknown_hint_offers_a_command_that_allows_the_unknown_version(user):
    advice = user.fail("version_unknown", "upgrade", "--check", pc_image=f"{IMAGE_PREFIX}nightly")
    assert user.paste(advice, "pc_allow_unknown_version=true").changed


def test_upgrade_completes_by_following_the_hints_for_a_missing_image_a_canary_and_a_pause(user, tmp_path):
    advice = user.fail("image_unavailable", "upgrade", pc_image=f"{IMAGE_PREFIX}0.4.10")
    assert "0.4.10" in advice.message and "image name" in advice.hint
    user.variables["pc_image"] = f"{IMAGE_PREFIX}0.4.1"
    change_environment(user)

    # A pause before the first member is updated.
    user.succeed("pause")
    user.paste(Advice("", "", list_commands(user.succeed("upgrade"))), "pc_paused=false")

    evidence = {"pc_evidence": True, "pc_evidence_dest": str(tmp_path)}
    user.succeed("upgrade", pc_canary=True, **evidence)
    assert "robustmq.placement_center.upgrade" in user.diagnose("revisions_differ").hint

    # A pause after the canary.
    user.succeed("pause")
    paused = user.succeed("upgrade", **evidence)
    assert paused.last_result("pc_partition_step")["state"] == "paused"
    assert not list(tmp_path.glob("*.tar.gz")), "a canary or a pause must not create a support bundle"
    user.paste(Advice("", "", list_commands(paused)), "pc_paused=false")

    user.succeed("upgrade")
    assert_rolled_out(user)
    assert read_member_versions(user.cluster) == ["0.4.1"] * 3


def test_pod_crashing_hint_after_an_upgrade_to_a_broken_image_offers_a_working_rollback(user):
    versions = read_member_versions(user.cluster)
    broken = {"pc_image": f"{IMAGE_PREFIX}0.4.2-exit-at-start", "pc_allow_unknown_version": True}
    user.paste(user.fail("pod_crashing", "upgrade", **broken), "rollback")
    user.assert_no_problem("revisions_differ")
    assert read_member_versions(user.cluster) == versions


def test_following_the_hints_unblocks_an_upgrade_after_a_manual_edit_or_another_operation(user):
    change_environment(user)
    check_foreign_change(user)
    check_operation_running_and_budget_closed(user)


def check_operation_running_and_budget_closed(user):
    background_upgrade = start_upgrade(user.cluster, pc_env=user.variables["pc_env"], pc_stable_seconds=60)
    try:
        wait_for_restart(user.cluster, background_upgrade, 2)
        user.assert_no_problem()
        assert "15 seconds" in user.fail("operation_running", "upgrade").hint
    finally:
        background_upgrade.kill()
    assert "run it again" in user.diagnose("budget_closed").hint
    user.succeed("upgrade")
    assert_rolled_out(user)
    user.assert_no_problem("budget_closed")


def check_foreign_change(user):
    namespace = ("-n", user.cluster.namespace)
    before = read_pod_uid(user.cluster, 2)
    template = {"metadata": {"annotations": {"changed-by": "hand"}}}
    patch = {"spec": {"updateStrategy": {"rollingUpdate": {"partition": 2}}, "template": template}}
    kubectl("patch", "statefulset", NAME, *namespace, "-p", json.dumps(patch))
    user.diagnose("revisions_differ")
    user.assert_no_problem()
    assert read_pod_uid(user.cluster, 2) != before
    changed_uid = read_pod_uid(user.cluster, 2)
    user.paste(user.fail("foreign_change", "upgrade"), "rollout undo")
    wait_for_condition(lambda: read_pod_uid(user.cluster, 2) not in ("", changed_uid), "member 2 is reverted")
    user.assert_no_problem()


def test_ordinal_unknown_message_names_an_ordinal_that_restart_accepts(user):
    advice = user.fail("ordinal_unknown", "restart", pc_ordinal=3)
    highest = max(int(number) for number in re.findall(r"\b[0-2]\b", advice.message))
    before = read_pod_uid(user.cluster, highest)
    user.succeed("restart", pc_ordinal=highest)
    assert read_pod_uid(user.cluster, highest) != before


def test_nothing_to_replace_hint_names_pc_discard_which_replaces_the_healthy_volume(user):
    before = read_bound_pv_names(user.cluster)[1]
    advice = user.fail("nothing_to_replace", "replace_member", pc_ordinal=1)
    assert "pc_discard" in advice.hint
    user.succeed("replace_member", pc_ordinal=1, pc_discard=f"{NAME}-1")
    assert read_bound_pv_names(user.cluster)[1] != before


def test_replicas_too_few_hint_offers_a_scale_command_that_keeps_three_members(user):
    advice = user.fail("replicas_too_few", "scale", pc_replicas=1)
    assert user.paste(advice, "pc_replicas=3").changed == 0
