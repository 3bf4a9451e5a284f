# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The ``broker`` playbook."""

from __future__ import annotations

import json

import pytest

from tests.integration.membership.support import REAL_SERVER
from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members import broker_records, login
from tests.integration.support.members.messages import Messages, call_grpc, encode_field
from tests.integration.support.playbooks.backup_runs import RESTIC, create_backup, create_repository
from tests.integration.support.playbooks.health_cases import read_member_ip
from tests.real.support.broker import POD, Broker, ManagedBroker
from tests.support.phrases import Phrase

from .support import PUBLISHED, can_log_in, restore, run_status

pytestmark = pytest.mark.long


def test_broker_playbook_is_idempotent_rejects_bad_input_and_accepts_special_password_characters(
    members, operator
):
    account = {"pc_kubeconfig": operator("operator").kubeconfig}
    output = members.play_successfully("deploy").output
    assert "placement_center.broker" in output and Phrase.BROKER_SETTINGS in output
    before = members.read_resource_versions()
    planned = members.play_successfully("broker", "--check", "--diff", **account)
    login.apply_secret(members, "malformed", **{"tls.crt": "text"})
    for variables, code in [
        ({"pc_broker_tls_secret": "missing"}, "tls_secret_invalid"),
        ({"pc_broker_tls_secret": "malformed"}, "tls_secret_invalid"),
        ({"pc_broker_config": {"roles": ["broker"]}}, "config_owned"),
    ]:
        assert members.play("broker", **variables).failure()["reason"] == code
    kubectl("delete", "secret", "malformed", "-n", members.namespace)
    assert members.read_resource_versions() == before

    run, broker = members.play_successfully("broker", "--diff", "-vv", **account), ManagedBroker(members)
    assert run.last_result("pc_broker")["plan"] == planned.last_result("pc_broker")["plan"]
    assert broker.superuser.password not in run.output + planned.output and "PRIVATE KEY" not in run.output
    assert not can_log_in(broker, PUBLISHED)
    assert members.play_successfully("broker", **account).changed == 0

    old, uid = broker.superuser, members.get("pod", POD)["metadata"]["uid"]
    login.apply_secret(members, f"{NAME}-mqtt", username="admin", password="two\nlines")
    assert members.play("broker").failure()["reason"] == "admin_secret_invalid"
    login.apply_secret(members, f"{NAME}-mqtt", username="admin", password="""q'u"o\\te $(HOME) $$ {{ ü""")
    members.play_successfully("broker", **account)
    wait_until(lambda: can_log_in(broker, broker.superuser))
    assert not can_log_in(broker, old)
    if not REAL_SERVER:  # the reference member lists no clients, so any of them may have the old password
        assert members.get("pod", POD)["metadata"]["uid"] != uid

    config = {"mqtt_runtime": {"protocol": {"receive_max": 100}}}
    run = members.play_successfully(
        "broker", pc_broker_config=config, pc_broker_service_type="NodePort", **account
    )
    assert "disconnects all MQTT clients" in run.output and "to any node, on port" in run.output
    status = run_status(members, pc_status_probe=True)
    assert status["messages_flow"] and status["broker"]["summary"] not in status["output"]
    assert members.play_successfully("broker").changed == 0
    run = members.play_successfully("deploy")
    assert run.changed == 0 and Phrase.BROKER_SETTINGS not in run.output

    topics = [f"old/{number}" for number in range(12)]
    for topic in topics:
        broker.assert_delivers(topic)
    assert 101 in {shard.leader for shard in Messages(members).list_shards() if shard.topic in topics}
    removal = {"pc_broker_action": "remove", "pc_discard_messages": POD, **account}
    assert "done: unregister a broker" in members.play_successfully("broker", **removal).output
    assert 101 not in Messages(members).read_registered_hosts() and not members.find("pod", POD)
    assert members.play_successfully("broker", **removal).changed == 0
    members.play_successfully("broker", **account)
    for topic in topics:
        broker.assert_delivers(topic)


def test_second_run_with_labels_and_annotations_changes_nothing(members):
    variables = {"pc_labels": {"team": "plant"}, "pc_annotations": {"example.com/owner": "plant"}}
    for playbook in ("deploy", "broker"):
        members.play_successfully(playbook, **variables)
    assert members.get("service", "broker-member-101")["metadata"]["labels"]["team"] == "plant"
    added_by_gke = 'cloud.google.com/neg={"ingress":true}'
    kubectl("annotate", "service", "broker-member-101", added_by_gke, "-n", members.namespace)
    for playbook in ("broker", "deploy"):
        run = members.play_successfully(playbook, **variables)
        assert run.changed == 0, run.output


def test_a_running_broker_gets_a_fixed_address_without_a_restart_and_keeps_it_in_a_new_pod(members):
    def list_addresses():
        selector = "--selector=kubernetes.io/service-name=broker-headless"
        path = "--output=jsonpath={.items[*].endpoints[*].addresses[*]}"
        return kubectl("get", "endpointslices", selector, path, "-n", members.namespace).split()

    members.play_successfully("deploy")
    broker, scope = ManagedBroker.deploy(members), ("-n", members.namespace)
    assert list_addresses() == [members.get("service", "broker-member-101")["spec"]["clusterIP"]]
    pod = members.get("pod", POD)
    earlier = {"spec": {"selector": members.get("statefulset", "broker")["spec"]["selector"]["matchLabels"]}}
    kubectl("patch", "service", "broker-headless", "--patch", json.dumps(earlier), *scope)
    kubectl("delete", "service", "broker-member-101", *scope)
    wait_until(lambda: list_addresses() == [pod["status"]["podIP"]])

    members.play_successfully("broker")
    assert members.get("pod", POD)["metadata"]["uid"] == pod["metadata"]["uid"]
    assert members.play_successfully("broker").changed == 0
    broker.restart()
    broker.assert_delivers("created after the restart")
    assert list_addresses() == [members.get("service", "broker-member-101")["spec"]["clusterIP"]]


def test_broker_playbook_adopts_a_user_installed_broker_and_replaces_its_default_password(members, tmp_path):
    members.play_successfully("deploy")
    kubectl("delete", "secret", f"{NAME}-mqtt", "-n", members.namespace)  # as in an earlier release
    user_broker, host = Broker.install(members, tmp_path), read_member_ip(members, 1)
    user_request = encode_field(1, "default") + encode_field(2, "admin")
    call_grpc(host, f"{broker_records.MQTT}/DeleteUser", user_request)
    record = broker_records.encode_bincode("default", *PUBLISHED, b"\0\1", 0)
    call_grpc(host, f"{broker_records.MQTT}/CreateUser", user_request + encode_field(3, record))
    with user_broker.connect() as client:
        client.publish_until_accepted("before", "kept")

    kubectl("scale", "statefulset/broker", "--replicas=2", "-n", members.namespace)
    wait_until(lambda: 102 in Messages(members).read_registered_hosts(), seconds=120)
    assert {"mqtt_published", "brokers_several"} <= set(run_status(members)["codes"])
    assert members.play("broker", pc_adopt=True).failure()["reason"] == "brokers_several"
    removal = {"pc_broker_action": "remove", "pc_discard_messages": "broker-102"}
    assert "still running" in members.play("broker", **removal).failure()["msg"]
    kubectl("scale", "statefulset/broker", "--replicas=1", "-n", members.namespace)
    wait_until(lambda: not members.find("pod", "broker-102"), seconds=90)
    members.play_successfully("broker", **removal)

    assert members.play("broker").failure()["reason"] == "set_foreign"
    run, broker = members.play_successfully("broker", pc_adopt=True), ManagedBroker(members)
    assert "-e pc_broker_action=replace_password" in run.output and can_log_in(broker, PUBLISHED)
    assert broker.superuser == user_broker.superuser and members.play_successfully("broker").changed == 0
    with broker.connect() as client:
        client.subscribe("before")
        wait_until(lambda: client.received)

    create_repository(members)
    backup = create_backup(members, pc_backup_source="cold", **RESTIC)
    members.play_successfully("broker", pc_broker_action="replace_password")
    wait_until(lambda: not can_log_in(broker, PUBLISHED))
    assert not {"mqtt_published", "brokers_several", "broker_outdated"} & set(run_status(members)["codes"])
    output = restore(members, backup["id"], **RESTIC).output
    assert "mqtt_published" not in output and f"PVC data-{POD} gets a new volume" in output
    assert not can_log_in(broker, PUBLISHED)


def test_broker_playbook_refuses_a_profile_without_brokers(running_cluster):
    assert running_cluster.play("broker").failure()["reason"] == "other_profile"
