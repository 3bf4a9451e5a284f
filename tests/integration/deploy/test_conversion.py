# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""``deploy`` converts the cluster of an earlier release, in whatever state that release has left it."""

from __future__ import annotations

import time

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.render.settings import (
    CONFIG_SPEC,
    STATEFULSET_SPEC,
)

from tests.integration.broker.conftest import members
from tests.integration.broker.support import (
    PUBLISHED,
    assert_messages_kept,
    can_log_in,
    deploy_with_messages,
    read_pod_uids,
    restore,
    run_status,
    wait_for_payloads,
)
from tests.integration.membership.support import REAL_SERVER
from tests.integration.support.cluster import NAME, QUICK_VARIABLES, kubectl
from tests.integration.support.members import broker_records
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.members.messages import call_grpc, encode_field
from tests.integration.support.playbooks import killed_runs, releases, upgrade_runs
from tests.integration.support.playbooks.backup_runs import RESTIC, create_backup, create_repository
from tests.integration.support.playbooks.health_cases import read_member_ip
from tests.integration.support.playbooks.restore_runs import read_journal, start_restore
from tests.integration.support.playbooks.upgrade_runs import read_annotation, read_member_versions
from tests.real.support.broker import ManagedBroker

__all__ = ["members"]
pytestmark = pytest.mark.long

LAYOUT = "placement-center.robustmq.io/layout"
DISCONNECT_SECONDS = 10
QUEUED = [("queued", str(number)) for number in range(20)]


def assert_refused_before_any_write(cluster, playbook, reason, **variables):
    before = cluster.read_resource_versions()
    failure = cluster.play(playbook, **variables).failure()
    assert failure["reason"] == reason, failure["msg"]
    assert cluster.read_resource_versions() == before


def queue_messages(broker, client_ids):
    """Leave messages for persistent sessions whose clients are offline."""
    with broker.connect() as publisher:
        publisher.publish_until_accepted("queued", "first")
        for client_id in client_ids:
            with broker.connect(client_id, keep_session=True) as client:
                client.subscribe("queued")
                wait_for_payloads(client, [("queued", "first")])
        # Until it has stored a disconnect, RobustMQ delivers to the closed connection and drops the message.
        time.sleep(DISCONNECT_SECONDS)
        for message in QUEUED:
            publisher.publish_until_accepted(*message)


def assert_no_message_lost(broker, client_id):
    with broker.connect(client_id, resume=True) as client:
        wait_for_payloads(client, QUEUED)
    assert_messages_kept(broker)


def test_messages_and_backups_of_0_6_0_survive_deploy_upgrade_rollback_and_restore(members, tmp_path):
    members.has_default_probes = True
    members.env = releases.install_release(releases.SEVENTH, tmp_path)
    broker = deploy_with_messages(members)
    queue_messages(broker, ["deploy", "upgrade", "rollback"])
    create_repository(members)
    snapshot_id, restic_id = create_backup(members)["id"], create_backup(members, **RESTIC)["id"]
    members.env, image, next_image = {}, members.server.image, members.server.next

    assert "layout_outdated" in run_status(members)["codes"]
    assert_refused_before_any_write(members, "upgrade", "layout_outdated", pc_image=next_image)
    plan = members.play_successfully("deploy", "--check").last_result("pc_apply")
    assert plan["template"] and plan["conversion_steps"] == ["record_layout"]
    members.play_successfully("deploy")
    assert read_annotation(members, "layout") == "1" and members.play_successfully("deploy").changed == 0
    assert_no_message_lost(broker, "deploy")

    members.play_successfully("upgrade", pc_image=next_image)
    assert read_member_versions(members) == [next_image] * 3
    assert_no_message_lost(broker, "upgrade")
    members.play_successfully("rollback")
    assert read_member_versions(members) == [image] * 3
    assert_no_message_lost(broker, "rollback")

    restore(members, snapshot_id)
    assert_no_message_lost(broker, "deploy")
    assert "layout_outdated" not in run_status(members)["codes"]

    kubectl("delete", "statefulset", NAME, "-n", members.namespace, "--cascade=foreground")
    assert "layout_outdated" in restore(members, restic_id, **RESTIC).output
    members.play_successfully("deploy")
    assert read_annotation(members, "layout") == "1"
    assert_no_message_lost(broker, "upgrade")


def test_conversion_of_0_2_0_protects_the_cluster_although_it_is_killed_at_each_write(members, tmp_path):
    members.has_default_probes = True
    members.env = releases.install_release(releases.THIRD, tmp_path)
    members.play_successfully("deploy", pc_probes=QUICK_VARIABLES["pc_probes"])
    members.env = {}
    if not REAL_SERVER:  # the reference member creates no MQTT user
        user = encode_field(1, "default") + encode_field(2, PUBLISHED[0])
        record = broker_records.encode_bincode("default", *PUBLISHED, b"\0\1", 0)
        call_grpc(
            read_member_ip(members, 1), f"{broker_records.MQTT}/CreateUser", user + encode_field(3, record)
        )
    broker = ManagedBroker.deploy(members)
    assert can_log_in(broker, PUBLISHED)
    plan = members.play_successfully("deploy", "--check").last_result("pc_apply")
    assert plan["conversion_steps"] == ["replace_password", "record_layout"]
    assert "pc_probes=raft" in plan["summary"] and "restart one at a time" in plan["summary"]

    statefulset = {name: option.get("default") for name, option in STATEFULSET_SPEC.items()}
    statefulset |= {"image": members.server.image, "resources": QUICK_VARIABLES["pc_resources"]}
    config = {name: option.get("default") for name, option in CONFIG_SPEC.items()}
    kinds = (
        "Service",
        "Endpoints",
        "ConfigMap",
        "Secret",
        "NetworkPolicy",
        "StatefulSet",
        "PersistentVolume",
    )
    with Writer(members) as writer:
        assert killed_runs.rerun_until_complete(
            members, "pc_apply", statefulset=statefulset, config=config, stage=True, kill_kinds=kinds
        )
        pods = set(read_pod_uids(members).values())
        for description, has_happened in {
            "the staged template": lambda: read_annotation(members, "converting"),
            "a restart": lambda: pods - set(read_pod_uids(members).values()),
            "the last restart": lambda: read_annotation(members, "state") == "done",
        }.items():
            run = members.start_playbook("deploy", **{**QUICK_VARIABLES, "pc_probes": ""})
            run.wait_until(has_happened, description, 400)
            run.kill()
            assert not read_annotation(members, "layout")
        members.play_successfully("deploy")
    assert writer.find_lost_writes() == []

    assert (read_annotation(members, "layout"), read_annotation(members, "converting")) == ("1", "")
    assert not can_log_in(broker, PUBLISHED) and members.play_successfully("deploy").changed == 0
    gaps = {
        "layout_outdated",
        "mqtt_published",
        "restarts_unprotected",
        "log_not_held",
        "restart_stalls_clients",
    }
    assert not gaps & set(run_status(members)["codes"])


def test_paused_canary_of_0_6_0_is_converted_by_following_the_advice(members, tmp_path):
    members.env = releases.install_release(releases.SEVENTH, tmp_path)
    image = {"pc_image": members.server.next}
    members.play_successfully("deploy")
    members.play_successfully("upgrade", pc_canary=True, **image)
    members.play_successfully("pause")
    members.env = {}

    assert_refused_before_any_write(members, "deploy", "paused", **image)
    members.play_successfully("pause", pc_paused=False)
    assert_refused_before_any_write(members, "deploy", "image_unnamed", pc_image="")
    members.play_successfully("deploy", **image)
    assert read_member_versions(members) == [members.server.next] * 3
    assert read_annotation(members, "layout") == "1"


def test_operations_that_0_6_0_left_unfinished_end_without_a_conversion(cluster, tmp_path):
    earlier = cluster.env = releases.install_release(releases.SEVENTH, tmp_path)
    cluster.play_successfully("deploy")
    assert upgrade_runs.run_upgrade(cluster, "0.4.0", pc_canary=True).exit_code == 0
    cluster.env = {}
    assert upgrade_runs.run_upgrade(cluster, "0.4.0").exit_code == 0
    assert upgrade_runs.run_rollback(cluster).exit_code == 0
    assert create_backup(cluster)["id"] and not read_annotation(cluster, "layout")

    cluster.env = earlier
    backup_id = create_backup(cluster)["id"]
    cluster.play_successfully("hibernate", pc_confirm=NAME)
    cluster.env = {}
    for playbook in ("deploy", "upgrade"):
        assert_refused_before_any_write(cluster, playbook, "asleep", pc_env={"A": "1"})
    cluster.play_successfully("wake")

    cluster.env = earlier
    run = start_restore(cluster, backup_id)
    run.wait_until(lambda: cluster.get("statefulset", NAME)["spec"]["replicas"] == 0, "stopped members", 300)
    run.kill()
    cluster.env = {}
    for playbook in ("deploy", "upgrade"):
        assert cluster.play(playbook, pc_env={"A": "1"}).failure()["reason"] == "restore_unfinished"
    restore(cluster, backup_id)
    assert read_journal(cluster)["ended"] == "done" and not read_annotation(cluster, "layout")

    pods = read_pod_uids(cluster)
    cluster.play_successfully("deploy")
    assert read_annotation(cluster, "layout") == "1" and read_pod_uids(cluster).items() <= pods.items()

    kubectl("annotate", "statefulset", NAME, "-n", cluster.namespace, "--overwrite", f"{LAYOUT}=2")
    for playbook in ("deploy", "upgrade", "rollback", "pause", "backup"):
        assert_refused_before_any_write(cluster, playbook, "format_newer")
