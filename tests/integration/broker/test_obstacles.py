# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""No working pod is stopped for a change that cannot work, and declared users block no repair."""

import json

import pytest

from testbed.settings import PAUSE_IMAGE
from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.members import unplanned
from tests.integration.support.playbooks.backup_runs import create_backup
from tests.integration.support.playbooks.restore_runs import run_restore
from tests.real.support.broker import POD, ManagedBroker

from .support import (
    assert_messages_kept,
    assert_refused_with_all_pods_running,
    deploy_with_messages,
    read_pod_uids,
    restore,
)

pytestmark = pytest.mark.long


def test_playbooks_refuse_pod_settings_that_fit_no_node_before_stopping_a_member_or_the_broker(members):
    members.play_successfully("deploy")
    broker = ManagedBroker.deploy(members)
    node = json.loads(kubectl("get", "nodes", "-o=json"))["items"][0]
    memory = {"memory": node["status"]["allocatable"]["memory"]}  # only an empty node has that much
    resources = {"requests": memory, "limits": memory}
    for playbook, variable in (("broker", "pc_broker_resources"), ("upgrade", "pc_resources")):
        text = assert_refused_with_all_pods_running(
            members, playbook, "node_too_small", **{variable: resources}
        )
        assert "Insufficient memory" in text
    for flags in (["--check"], []):
        assert_refused_with_all_pods_running(
            members, "deploy", "nowhere_to_go", *flags, pc_node_selector={"pool": "typo"}
        )
    broker.assert_delivers()


def test_restore_fails_before_stopping_any_pod_and_names_the_completed_pod_that_still_mounts_a_pvc(members):
    broker = deploy_with_messages(members)
    backup_id = create_backup(members)["id"]
    server = members.get("pod", POD)["spec"]
    for pod in (POD, f"{NAME}-3"):
        spec = {
            "restartPolicy": "Never",
            "containers": [
                {"name": "list", "image": server["containers"][0]["image"], "command": ["sleep", "0"]}
            ],
            "volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": f"data-{pod}"}}],
        }
        kubectl(
            "run",
            f"list-{pod}",
            f"--image={PAUSE_IMAGE}",
            "-n",
            members.namespace,
            f"--overrides={json.dumps({'spec': spec})}",
        )
        kubectl(
            "wait",
            f"pod/list-{pod}",
            "--for=jsonpath={.status.phase}=Succeeded",
            "-n",
            members.namespace,
            "--timeout=90s",
        )

    before = read_pod_uids(members)
    failure = run_restore(members, backup_id).failure()
    assert (
        failure["reason"] == "claim_mounted"
        and "list-" in failure["msg"]
        and read_pod_uids(members) == before
    )
    text = assert_refused_with_all_pods_running(
        members, "replace_member", "claim_mounted", pc_ordinal=3, pc_discard=f"{NAME}-3"
    )
    assert f"list-{NAME}-3" in text
    kubectl("delete", "pod", f"list-{POD}", f"list-{NAME}-3", "-n", members.namespace)
    restore(members, backup_id)
    assert_messages_kept(broker)


def test_broker_playbook_starts_a_stopped_broker_even_if_the_secret_of_an_mqtt_user_is_missing(members):
    members.play_successfully("deploy")
    broker = ManagedBroker.deploy(members)
    users = [{"name": "door", "secret": "lost"}]
    assert members.play("broker", pc_broker_users=users).failure()["reason"] == "secret_missing"
    broker.stop()
    run = members.play_successfully("broker", pc_broker_users=users)
    assert "The declared MQTT users were not stored" in run.output
    broker.assert_delivers()
    run = members.play_successfully("broker", pc_broker_action="restart", pc_broker_users="{{ not_defined }}")
    assert "neither read nor changed" in run.output


def test_failed_broker_restart_does_not_leave_the_statefulset_scaled_to_zero(members):
    members.play_successfully("deploy")
    broker = ManagedBroker.deploy(members)
    patch = ("patch", "pod", POD, "-n", members.namespace, "--type=merge", "-p")
    with unplanned.expect_restart(members, POD):
        kubectl(*patch, '{"metadata":{"finalizers":["example.com/slow"]}}')
        try:
            assert members.play("broker", pc_broker_action="restart", pc_step_timeout=8).exit_code
            assert members.get("statefulset", "broker")["spec"]["replicas"] == 1
        finally:
            kubectl(*patch, '{"metadata":{"finalizers":null}}')
    broker.assert_delivers()
