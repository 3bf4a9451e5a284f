# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The broker never serves clients from an empty volume unnoticed."""

from __future__ import annotations

import pytest

from tests.integration.support.cluster import kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.messages import Messages
from tests.integration.support.playbooks.backup_runs import create_backup
from tests.integration.trial.support import assert_fully_protected
from tests.real.support.broker import POD
from tests.real.support.members import RealCluster
from tests.real.support.servers import REFERENCE_SERVER

from .support import MESSAGES, deploy_with_messages, run_status, wait_for_payloads

pytestmark = pytest.mark.long


def delete_pvc_and_pod(members):
    """Return the PersistentVolume that the broker had."""
    volume = members.get("pvc", f"data-{POD}")["spec"]["volumeName"]
    kubectl("delete", f"pvc/data-{POD}", f"pod/{POD}", "-n", members.namespace)
    return volume


def assert_loss_is_reported(members, volume):
    assert "messages_at_risk" in {reason["code"] for reason in run_status(members)["reasons"]}
    assert members.play("broker", pc_broker_action="restart").failure()["reason"] == "messages_at_risk"
    assert f"pc_volumes={volume}" in members.play("broker").failure()["hint"]


def test_volume_guard_blocks_the_broker_on_a_new_volume_until_its_messages_are_discarded(members):
    broker = deploy_with_messages(members)
    with broker.connect("persistent", keep_session=True) as client:
        client.subscribe("saved/#")
        wait_for_payloads(client, MESSAGES)

    volume = delete_pvc_and_pod(members)
    wait_until(
        lambda: "volume guard" in kubectl("logs", POD, "-n", members.namespace, check=False),
        seconds=120,
        pause=1,
    )
    assert_loss_is_reported(members, volume)
    assert not create_backup(members)["complete"]

    lost = {shard.name for shard in Messages(members).list_shards()}
    members.play_successfully("broker", pc_discard_messages=POD)
    assert not lost & {shard.name for shard in Messages(members).list_shards()}
    later = [(topic, "on the new volume") for topic, _payload in MESSAGES]
    with broker.connect("persistent", resume=True) as client:
        client.subscribe("saved/#")
        for message in later:
            client.publish_until_accepted(*message)
        wait_for_payloads(client, later)
    assert "allow-empty-volume" not in members.get("configmap", "broker")["data"]
    assert members.play_successfully("broker", pc_discard_messages=POD).changed == 0

    members.play_successfully("broker", pc_broker_action="restart")
    with broker.connect() as client:
        client.subscribe("saved/#")
        wait_for_payloads(client, later)


def test_image_without_a_shell_gets_every_duty_but_cannot_test_the_network_policy(cluster):
    members = RealCluster.for_server(REFERENCE_SERVER, cluster.namespace)
    image = f"{REFERENCE_SERVER.image}-distroless"
    failure = members.play("deploy", pc_image=image).failure()
    assert failure["reason"] == "policy_untested" and "Bash" in failure["msg"]
    members.play_successfully("deploy", pc_image=image, pc_network_policy=False)
    members.play_successfully("broker")
    assert_fully_protected(members)
    assert_loss_is_reported(members, delete_pvc_and_pod(members))
