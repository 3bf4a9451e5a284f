# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""With default variables, devices trust the broker after a loss, and a replaced certificate stays out."""

from __future__ import annotations

import pytest

from tests.integration.support.access.leak_watch import LeakWatch
from tests.integration.support.cluster import kubectl
from tests.integration.support.members.login import apply_secret
from tests.integration.support.playbooks.total_loss import OfflineDevice, read_mounted_tls_data
from tests.real.support.broker import POD, ManagedBroker
from tests.real.support.certificates import create_tls_data

from .support import create_key_file, delete_namespace_and_volumes, restore

pytestmark = pytest.mark.long


def deploy_one_member(members):
    members.ordinals = (1,)
    members.play_successfully("deploy", pc_replicas=1)


def back_up(members, watch, **variables):
    """Return the backup's ID and its warnings about Secrets."""
    run = members.play_successfully("backup", "-vvv", **variables)
    watch.outputs.append(run.output)
    result = run.last_result("pc_backup")
    return result["id"], [each["message"] for each in result["concerns"] if each["code"] == "secrets_omitted"]


def test_snapshot_backup_brings_back_the_certificate_after_the_namespace_is_lost(members, operator, tmp_path):
    account, key_file = operator("backup"), create_key_file(tmp_path)
    with LeakWatch(members.namespace, tmp_path) as watch:
        deploy_one_member(members)
        watch.outputs.append(members.play_successfully("broker", "-vvv", "--diff").output)
        check_broker_recovers_lost_secrets_from_the_members(members)
        device = OfflineDevice(members)
        backup_id, warnings = back_up(members, watch, pc_kubeconfig=account.kubeconfig, **key_file)
        assert not warnings

        account.remove()
        delete_namespace_and_volumes(members)
        watch.outputs.append(restore(members, backup_id, **key_file).output)
        device.assert_gets_its_messages()

        delete_namespace_and_volumes(members)
        deploy_one_member(members)
        ManagedBroker.deploy(members)
        assert read_mounted_tls_data(members) != device.tls_data
        watch.outputs.append(restore(members, backup_id, **key_file).output)
        device.use_current_superuser()
        device.assert_gets_its_messages()
        pod_uid = members.get("pod", POD)["metadata"]["uid"]
        ManagedBroker.deploy(members)
        assert members.get("pod", POD)["metadata"]["uid"] == pod_uid
        watch.assert_absent([device.tls_data["tls.key"]])


def check_broker_recovers_lost_secrets_from_the_members(members):
    """This is the state after the members have returned on the volumes of a deleted namespace."""
    trusted = read_mounted_tls_data(members)
    assert members.play_successfully("broker").changed == 0
    kubectl("delete", "statefulset", "broker", "-n", members.namespace, "--cascade=foreground")
    kubectl("delete", "secret", "broker-tls", "broker-credentials", "-n", members.namespace)
    ManagedBroker.deploy(members)
    assert read_mounted_tls_data(members) == trusted


def test_restore_does_not_bring_back_a_replaced_certificate(members, operator, tmp_path):
    account = operator("backup")
    with LeakWatch(members.namespace, tmp_path) as watch:
        deploy_one_member(members)
        ManagedBroker.deploy(members)
        first = read_mounted_tls_data(members)
        backup_id, _warnings = back_up(members, watch)

        kubectl("delete", "secret", "broker-tls", "-n", members.namespace)
        ManagedBroker.deploy(members)
        second = read_mounted_tls_data(members)
        assert "keeps its certificate" in restore(members, backup_id).output
        assert read_mounted_tls_data(members) == second != first

        apply_secret(members, "site-tls", **create_tls_data())
        ManagedBroker.deploy(members, pc_broker_tls_secret="site-tls")
        supplied = read_mounted_tls_data(members)
        _id, (warning,) = back_up(members, watch, pc_kubeconfig=account.kubeconfig, pc_backup_verify=False)
        assert "site-tls" in warning

        kubectl("delete", "statefulset", "broker", "-n", members.namespace, "--cascade=foreground")
        restore(members, backup_id, pc_restore_again=True)
        assert read_mounted_tls_data(members) == supplied
        watch.assert_absent([each["tls.key"] for each in (first, second, supplied)])
