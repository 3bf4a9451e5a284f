# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Short forms of the steps that the broker's tests share."""

from __future__ import annotations

import contextlib
import json
import os
import socket

from tests.integration.membership.support import REAL_SERVER
from tests.integration.support.cluster import kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.broker_records import TENANT, encode_bincode
from tests.integration.support.members.messages import SHARD_SERVICE, Messages, call_grpc, encode_field
from tests.integration.support.playbooks.health_cases import read_member_ip
from tests.integration.support.playbooks.restore_runs import run_restore
from tests.real.support.broker import POD, ManagedBroker
from tests.real.support.mqtt import Connection, Credentials, LoginRejected

MQTT_SERVICE = "/meta.service.mqtt.MqttService"
PUBLISHED = Credentials("admin", "robustmq")


def run_status(members, **variables):
    """Return the result of ``pc_health`` with its warning codes and the playbook's output."""
    run = members.play_successfully("status", pc_min_free_percent=0, **variables)
    health = run.last_result("pc_health")
    return {**health, "codes": [warning["code"] for warning in health["concerns"]], "output": run.output}


def can_log_in(broker, credentials):
    try:
        Connection(broker.address, credentials).close()
    except LoginRejected:
        return False
    return True


def build_deny_rule(name, topic, **changes):
    """Return an access rule for the user ``door``."""
    subject = {"tenant": "default", "resource_type": "User", "resource_name": "door", "ip": "*"}
    return (
        {"name": name, "desc": "", "topic": topic, "action": "All", "permission": "Deny"} | subject | changes
    )


def create_connector(members, broker):
    if REAL_SERVER:
        fields = {"connector_name": "archive", "connector_type": "file", "topic_name": "saved/1"}
        config = {"config": '{"local_file_path": "/robustmq/data/archive"}'}
        broker.create("connector", [fields | config | {"failure_strategy": {"strategy": "discard"}}])
    else:
        request = encode_field(2, "archive") + encode_field(3, encode_bincode(TENANT, "archive"))
        call_grpc(read_member_ip(members, 1), f"{MQTT_SERVICE}/CreateConnector", request)


def create_key_file(folder):
    (folder / "key").write_text(os.urandom(32).hex())
    return {"pc_backup_signing_key_file": str(folder / "key")}


def delete_namespace_and_volumes(members):
    pvcs = members.get("pvc")["items"]  # a backup's temporary PVC and its volume may just be disappearing
    volumes = [pvc["spec"]["volumeName"] for pvc in pvcs if "deletionTimestamp" not in pvc["metadata"]]
    kubectl("patch", "pv", *volumes, "-p", '{"spec":{"persistentVolumeReclaimPolicy":"Delete"}}')
    kubectl("delete", "namespace", members.namespace)
    wait_until(lambda: not kubectl("get", "pv", *volumes, "--ignore-not-found"), seconds=90)


def restore(members, backup_id, **variables):
    run = run_restore(members, backup_id, **variables)
    assert run.exit_code == 0, run.output
    return run


def wait_for_payloads(client, expected):
    """Wait until a client has received these pairs of topic and payload."""
    wait_until(
        lambda: len(set(expected) - {each[:2] for each in client.received}), lambda count: not count, 90
    )


MESSAGES = [(f"saved/{number}", str(number)) for number in range(16)]


def deploy_with_messages(members, **variables):
    members.play_successfully("deploy", **variables)
    broker = ManagedBroker.deploy(members)
    publish_messages(members, broker)
    return broker


def publish_messages(members, broker):
    with broker.connect() as client:
        for message in MESSAGES:
            client.publish_until_accepted(*message)
    assert 101 in {shard.leader for shard in Messages(members).list_shards() if "saved" in shard.topic}


def assert_messages_kept(broker):
    with broker.connect() as client:
        client.subscribe("saved/#")
        wait_for_payloads(client, MESSAGES)


def create_storage_class(name):
    """Create a StorageClass of another CSI driver than the default class has."""
    fields = {"provisioner": "loop.csi.testbed", "volumeBindingMode": "WaitForFirstConsumer"}
    storage_class = {"apiVersion": "storage.k8s.io/v1", "kind": "StorageClass", "metadata": {"name": name}}
    kubectl("apply", "-f", "-", text=json.dumps(storage_class | fields))


def read_data_pvcs(members, field):
    """Return one field of the spec of the broker's and each member's PVC."""
    return [
        pvc["spec"][field]
        for pvc in members.get("pvc")["items"]
        if pvc["metadata"]["name"].startswith("data-")
    ]


def list_topics_on_members(members):
    return {shard.topic for shard in Messages(members).list_shards() if shard.leader != 101}


def assert_new_topics_go_to_the_broker(members, broker):
    """Publish to one new topic, and assert that no member stores the topic.

    A member with the role ``engine`` would get the topic, as the least loaded node.
    """
    topic = f"new/{os.urandom(4).hex()}"
    broker.assert_delivers(topic)
    assert topic not in list_topics_on_members(members)


def assert_retained_messages_and_wills_have_no_time_limit(members):
    records = call_grpc(read_member_ip(members, 1), f"{SHARD_SERVICE}/ListShard")[1]
    unlimited = b"".join(each for each in records if encode_bincode(100 * 365 * 86400) in each)
    assert b"$retain-message" in unlimited and b"$last-will-message" in unlimited


def read_broker_limit(members):
    """Return the memory limit with which the kubelet runs the broker."""
    return members.get("pod", POD)["status"]["containerStatuses"][0]["resources"]["limits"]["memory"]


def read_pod_uids(members):
    return {pod["metadata"]["name"]: pod["metadata"]["uid"] for pod in members.get("pod")["items"]}


def assert_refused_with_all_pods_running(members, playbook, reason, *flags, **variables):
    """Return the error message."""
    before = read_pod_uids(members)
    failure = members.play(playbook, *flags, **variables).failure()
    assert failure["reason"] == reason, failure["msg"]
    wait_until(lambda: read_pod_uids(members) == before)
    return failure["msg"]


@contextlib.contextmanager
def expect_sessions_to_survive(broker):
    """Assert that persistent sessions get a queued and a new message after the block, without subscribing."""
    topic = f"queued/{os.urandom(4).hex()}"
    names = [f"plain-{topic[-8:]}", f"""zü'"$(id)`id` a[$x] {topic[-8:]}"""]
    with broker.connect() as publisher:
        publisher.publish_until_accepted(topic, "first")
        for name in names:
            with broker.connect(name, keep_session=True) as client:
                client.subscribe(topic)
                wait_for_payloads(client, [(topic, "first")])
        publisher.publish_until_accepted(topic, "queued")
    yield
    for name in names:
        with broker.connect(name, resume=True) as client:
            client.publish_until_accepted(topic, name)
            wait_for_payloads(client, [(topic, "queued"), (topic, name)])


def assert_refused_without_change(members, reason, **variables):
    """Run the ``broker`` playbook, and return its error message."""

    def read_state():
        return members.read_resource_versions(), read_pod_uids(members)

    before, run = read_state(), members.play("broker", "--diff", "-vv", **variables)
    assert run.failure()["reason"] == reason and "PRIVATE KEY" not in run.output, run.output
    wait_until(read_state, lambda state: state == before)  # Kubernetes deletes the trial server's objects
    return run.failure()["msg"]


def is_open(address, port):
    with socket.socket() as stream:
        stream.settimeout(2)
        return stream.connect_ex((address, port)) == 0


def find_saved_shard(members, leader):
    return next(
        each for each in Messages(members).list_shards() if each.leader == leader and "saved" in each.topic
    )
