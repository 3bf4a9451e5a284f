# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""On a StorageClass with the reclaim policy Delete, volumes are deleted only if the user asks for that."""

from __future__ import annotations

import re

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.rbac.model import Permission

from tests.integration.broker.support import assert_messages_kept, can_log_in, publish_messages
from tests.integration.membership.support import KILLED_RUN_OPTIONS, open_runbook, run_successfully
from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.volume_guard import list_permitted_pods
from tests.integration.support.playbooks.backup_runs import (
    PASSWORD,
    RESTIC,
    apply_restic_secret,
    create_backup,
)
from tests.integration.support.playbooks.killed_runs import run_until_killed
from tests.integration.support.services.local_path import LOCAL_PATH_CLASS, install_local_path
from tests.real.support.broker import ManagedBroker
from tests.real.support.mqtt import Credentials

pytestmark = pytest.mark.long

ON_LOCAL_PATH = {"pc_storage_class": LOCAL_PATH_CLASS, "pc_storage_class_managed": False}
BROKER_SIZE = {
    "pc_broker_resources": {"requests": {"cpu": "20m", "memory": "64Mi"}, "limits": {"memory": "2Gi"}}
}
DOOR = Credentials("door", "test-only")
REPOSITORY_PVC = """
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: repository}
spec: {accessModes: [ReadWriteOnce], storageClassName: local-path, resources: {requests: {storage: 1Gi}}}
"""


@pytest.fixture(autouse=True)
def _install_provisioner():
    install_local_path()


def read_volumes(members):
    return {pvc["metadata"]["name"]: pvc["spec"]["volumeName"] for pvc in members.get("pvc")["items"]}


def list_policies(members):
    """Return the reclaim policy of each volume of the namespace, including the released volumes."""
    specs = (volume["spec"] for volume in members.get("pv")["items"])
    return [
        spec["persistentVolumeReclaimPolicy"]
        for spec in specs
        if spec.get("claimRef", {}).get("namespace") == members.namespace
    ]


def test_runbook_brings_back_members_broker_and_backups_after_the_namespace_is_deleted(members, tmp_path):
    members.play_successfully("deploy", **ON_LOCAL_PATH)
    broker = ManagedBroker.deploy(members, pc_broker_users=[{"name": "door", "password": DOOR.password}])
    publish_messages(members, broker)
    kubectl("apply", "-n", members.namespace, "-f", "-", text=REPOSITORY_PVC)
    apply_restic_secret(members, RESTIC_PASSWORD=PASSWORD)
    backup_id = create_backup(members, pc_backup_repository=RESTIC["pc_backup_repository"])["id"]
    volumes = wait_until(lambda: read_volumes(members), lambda found: len(found) == 5)
    wait_until(lambda: list_policies(members), lambda policies: policies == ["Retain"] * 5)

    certificate = members.get("secret", "broker-tls")["data"]["tls.crt"]
    kubectl("delete", "namespace", members.namespace)
    assert members.play("deploy", **ON_LOCAL_PATH).failure()["reason"] == "volumes_left"
    runbook = open_runbook(members, tmp_path)
    runbook.edit_variables_file(**ON_LOCAL_PATH, **BROKER_SIZE)
    runbook.run("deleted-namespace")
    assert_messages_kept(broker)
    assert can_log_in(broker, DOOR) and members.get("secret", "broker-tls")["data"]["tls.crt"] == certificate

    (tmp_path / "repository-pvc.yml").write_text(REPOSITORY_PVC)
    assert volumes["repository"] in runbook.run("deleted-repository", {"VOLUME": volumes["repository"]})
    apply_restic_secret(members, RESTIC_PASSWORD=PASSWORD)
    plan = members.play("restore", pc_backup_id="latest", pc_backup_repository=RESTIC["pc_backup_repository"])
    assert backup_id in plan.output and read_volumes(members) == volumes

    members.play_successfully("destroy", pc_confirm=NAME, pc_destroy_claims=True)
    wait_until(lambda: list_policies(members), lambda policies: policies == ["Retain"], 90)
    assert read_volumes(members) == {"repository": volumes["repository"]}


def test_new_and_replaced_members_start_empty_and_their_volumes_are_retained(members):
    """Without snapshots and the log hold, no volume can be copied."""
    members.play_successfully("deploy", pc_replicas=1, pc_log_hold=False, **ON_LOCAL_PATH)
    writes = []
    while not list_permitted_pods(members):
        writes.append(run_until_killed(members, "pc_scale", writes, replicas=3, **KILLED_RUN_OPTIONS))
        assert writes[-1], f"scaling ended without a permit: {writes}"
    run_successfully(members, "scale", pc_replicas=3)
    assert list_policies(members) == ["Retain"] * 3 and not list_permitted_pods(members)

    run_successfully(members, "replace_member", pc_ordinal=3, pc_discard=f"{NAME}-3")
    assert list_policies(members) == ["Retain"] * 4 and not list_permitted_pods(members)


def test_account_that_may_not_patch_volumes_gets_an_error_whose_advice_works(members, operator):
    account = operator("operator", without=Permission("patch", "persistentvolumes"))
    variables = {"pc_kubeconfig": account.kubeconfig, **ON_LOCAL_PATH}
    failure = members.play("deploy", **variables).failure()
    assert failure["reason"] == "forbidden" and "pc_storage_reclaim_policy" in failure["hint"], failure
    assert not members.find("statefulset", NAME)

    # The user accepts the risk, which later playbooks respect.
    members.play_successfully("deploy", pc_storage_reclaim_policy="Delete", **variables)
    assert "reclaim_delete" not in members.play_successfully("broker", "--check").output
    assert list_policies(members) == ["Delete"] * 3

    # An administrator retains the existing volumes.
    failure = members.play("deploy", **variables).failure()
    command = re.search(r"patch pv (.*?) -p '(.*?)'", failure["hint"])
    assert failure["reason"] == "reclaim_delete" and command, failure
    kubectl("patch", "pv", *command[1].split(), "-p", command[2])
    members.play_successfully("deploy", **variables)
    assert members.play_successfully("deploy", **variables).changed == 0

    broker_variables = {"pc_kubeconfig": account.kubeconfig, **BROKER_SIZE}
    assert members.play("broker", **broker_variables).failure()["reason"] == "forbidden"
    assert not members.find("statefulset", "broker")
    account.replace_roles("operator")
    members.play_successfully("broker", **broker_variables)
    assert list_policies(members) == ["Retain"] * 4
