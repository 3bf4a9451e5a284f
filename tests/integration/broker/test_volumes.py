# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The messages stay readable when the playbooks move the members and the broker to other volumes."""

from __future__ import annotations

import pytest

from tests.integration.broker.support import (
    MESSAGES,
    assert_messages_kept,
    create_storage_class,
    deploy_with_messages,
    read_data_pvcs,
    restore,
    wait_for_payloads,
)
from tests.integration.membership.support import (
    KILLED_RUN_OPTIONS,
    choose_write_pause,
    expect_no_lost_writes,
    list_pv_names,
    open_runbook,
    run_expecting_refusal,
    run_successfully,
    write_past_log_retention,
)
from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.volume_guard import let_start_empty
from tests.integration.support.playbooks.backup_runs import (
    RESTIC,
    create_backup,
    create_repository,
    list_snapshot_contents,
)
from tests.integration.support.playbooks.killed_runs import rerun_until_complete
from tests.integration.support.playbooks.restore_runs import run_restore
from tests.real.support.missing_records import list_followers
from tests.support.messages import mentions

pytestmark = pytest.mark.long


def count_guarded_pvcs(members):
    return sum(
        "placement-center.robustmq.io/guard" in pvc["metadata"]["finalizers"]
        for pvc in members.get("pvc")["items"]
    )


def test_recover_returns_the_cluster_to_the_volumes_from_before_a_restore(members, tmp_path):
    broker, runbook = deploy_with_messages(members, pc_guard_claims=True), open_runbook(members, tmp_path)
    backup, before = create_backup(members), read_data_pvcs(members, "volumeName")
    later = [(topic, "after the backup") for topic, _payload in MESSAGES]
    with broker.connect() as client:
        for message in later:
            client.publish_until_accepted(*message)
    restore(members, backup["id"])
    restored = read_data_pvcs(members, "volumeName")
    assert count_guarded_pvcs(members) == 4
    assert mentions(runbook.run("list-kept"), backup["id"], *before)
    assert run_expecting_refusal(members, "recover", pc_volumes=before[1:], pc_confirm=NAME) == "bad_input"
    assert run_successfully(members, "recover", pc_volumes=before).changed == 0

    print(rerun_until_complete(members, "pc_recover", confirm=NAME, volumes=before, **KILLED_RUN_OPTIONS))
    assert read_data_pvcs(members, "volumeName") == before and count_guarded_pvcs(members) == 4
    runbook.run("earlier-volumes", {"VOLUMES": ",".join(before)})
    assert runbook.playbook_runs[-1].changed == 0
    with broker.connect() as client:
        client.subscribe("saved/#")
        wait_for_payloads(client, MESSAGES + later)

    unwanted = [*restored, backup["id"]]
    assert (
        run_expecting_refusal(members, "backup", pc_delete_kept=[*unwanted, before[1]], pc_confirm=NAME)
        == "bad_input"
    )
    assert not create_backup(members, pc_delete_kept=unwanted)["changed"]
    assert create_backup(members, pc_delete_kept=unwanted, pc_confirm=NAME)["removed"] == unwanted
    wait_until(
        lambda: (
            not kubectl("get", "pv", *restored, "--ignore-not-found") and not list_snapshot_contents(members)
        )
    )
    assert not create_backup(members, pc_delete_kept=unwanted, pc_confirm=NAME)["changed"]


def test_recover_keeps_messages_after_all_pvcs_are_deleted_and_after_a_member_starts_empty(members):
    broker, volumes = deploy_with_messages(members, pc_messages_on_broker=False), list_pv_names(members)
    # At the default write rate, the recovery would stop all members instead of restarting one at a time.
    with expect_no_lost_writes(members, choose_write_pause(members)):
        kubectl("delete", "pvc", "-l", f"component={NAME}", "--wait=false", "-n", members.namespace)
        writes = rerun_until_complete(members, "pc_recover", confirm=NAME, **KILLED_RUN_OPTIONS)
    print(writes)
    # Only the first stop is certain: a run that resumes during a leader election may stop all members.
    stops = [write for write in writes if "deleting the member's pod" in write or "stopping all" in write]
    assert "deleting the member's pod" in stops[0], writes
    assert list_pv_names(members) == volumes
    assert_messages_kept(broker)

    write_past_log_retention(members)  # as in any busy cluster, so the empty member also misses records
    ordinal = list_followers(members)[-1]
    kubectl("delete", f"pvc/data-{NAME}-{ordinal}", f"pod/{NAME}-{ordinal}", "-n", members.namespace)
    let_start_empty(members, ordinal)
    failure = members.play("deploy").failure()
    assert failure["reason"] == "messages_at_risk" and "saved/" in failure["msg"], failure
    assert f"pc_volumes={volumes[ordinal - 1]}" in failure["hint"]
    run_successfully(members, "recover", pc_volumes=volumes[ordinal - 1], pc_confirm=NAME)
    assert list_pv_names(members) == volumes
    assert_messages_kept(broker)


def test_backup_and_restore_move_the_members_and_the_broker_to_another_storage_class(members):
    broker = deploy_with_messages(members)
    create_repository(members)
    create_storage_class("fast")
    new_class = {"pc_storage_class": "fast", "pc_storage_class_managed": False}
    assert "pc_restore_storage_class" in members.play("deploy", **new_class).failure()["hint"]

    kubectl("scale", "statefulset", "broker", "--replicas=0", "-n", members.namespace)
    kubectl("wait", "--for=delete", "pod/broker-101", "--timeout=5m", "-n", members.namespace)
    backup_id = create_backup(members, **RESTIC)["id"]
    assert (
        run_restore(members, backup_id, pc_restore_storage_class="fast").failure()["reason"]
        == "claim_template_changed"
    )
    members.play_successfully("destroy", pc_confirm=NAME)
    assert "StorageClass fast" in restore(members, backup_id, pc_restore_storage_class="fast").output
    assert read_data_pvcs(members, "storageClassName") == ["fast"] * 4
    assert_messages_kept(broker)
    members.play_successfully("deploy", **new_class)
