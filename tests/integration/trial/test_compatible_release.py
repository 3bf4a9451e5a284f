# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A compatible release that the collection does not know."""

from __future__ import annotations

import signal

import pytest

from tests.integration.broker.support import (
    assert_messages_kept,
    assert_new_topics_go_to_the_broker,
    create_key_file,
    delete_namespace_and_volumes,
    deploy_with_messages,
    expect_sessions_to_survive,
    restore,
    run_status,
)
from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.members import unplanned
from tests.integration.support.playbooks import releases
from tests.integration.support.playbooks.backup_runs import create_backup
from tests.real.support.broker import POD

from .support import (
    MEMBER_DUTIES,
    TRIAL_LINE,
    assert_fully_protected,
    read_duties,
    read_image,
    tag_in_mirror,
)

pytestmark = pytest.mark.long


def test_unknown_but_compatible_image_keeps_the_member_and_broker_duties_after_upgrade_and_restore(
    members, tmp_path
):
    broker, key = deploy_with_messages(members), create_key_file(tmp_path)
    image, earlier_backup = tag_in_mirror(members, members.server.next), create_backup(members, **key)["id"]
    assert "in a trial" in members.play_successfully("upgrade", "--check", pc_image=image).output
    canary = members.play_successfully("upgrade", pc_image=image, pc_canary=True)
    assert canary.output.count(f"{TRIAL_LINE.format(image)}passed") == 2, canary.output
    assert "version_unknown" not in canary.output
    too_early = members.play_successfully("broker")
    assert too_early.changed == 0 and "revisions_differ" in too_early.output, too_early.output
    assert "ansible-playbook robustmq.placement_center.broker" not in too_early.output, too_early.output

    output = members.play_successfully("upgrade", pc_image=image).output
    assert "broker_outdated" in run_status(members)["codes"] and read_image(members, POD) != image
    with expect_sessions_to_survive(broker):
        output += members.play_successfully("broker").output
        with unplanned.expect_restart(members, POD):
            unplanned.send_signal(members, POD, signal.SIGKILL)
    assert_fully_protected(members)

    backup = create_backup(members, **key)["id"]
    members.play_successfully("restore", "--check", pc_backup_id=earlier_backup, **key)
    assert "broker_outdated" in members.play_successfully("rollback").output
    delete_namespace_and_volumes(members)
    output += restore(members, backup, **key).output
    assert read_image(members, POD) == image and TRIAL_LINE.format(image) not in output
    assert_fully_protected(members)
    assert_messages_kept(broker)


def test_status_suggests_and_deploy_enables_the_log_hold_and_broker_storage_on_a_0_4_0_deployment(
    members, tmp_path
):
    image = {"pc_image": members.server.next}
    members.env = releases.install_release(releases.FIFTH, tmp_path)
    broker = deploy_with_messages(members, **image)
    members.env = {}
    assert "layout_outdated" in run_status(members)["codes"]
    members.play_successfully("deploy", pc_log_hold=True, pc_messages_on_broker=True, **image)
    assert_fully_protected(members)
    assert_new_topics_go_to_the_broker(members, broker)


def test_operator_role_is_enough_to_test_an_unknown_image_in_a_restricted_namespace(members, operator):
    account = operator("operator")
    kubectl("label", "namespace", members.namespace, "pod-security.kubernetes.io/enforce=restricted")
    members.play_successfully("deploy")
    variables = {"pc_image": members.server.next, "pc_kubeconfig": account.kubeconfig, "pc_canary": True}
    members.play_successfully("upgrade", **variables)
    assert read_duties(members, f"{NAME}-3") == MEMBER_DUTIES
