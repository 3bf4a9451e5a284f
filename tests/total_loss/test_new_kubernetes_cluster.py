# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Destroy the test cluster, start a new one, and follow the disaster runbook: ``make total-loss``."""

from __future__ import annotations

import os
import pathlib
import shutil

from testbed import cleanup
from testbed import cluster as testbed
from tests.integration.broker.support import create_storage_class
from tests.integration.support.access.leak_watch import LeakWatch
from tests.integration.support.cluster import Cluster, connect_to_api_server, kubectl
from tests.integration.support.playbooks.move import Move
from tests.integration.support.playbooks.runbook import EXAMPLE_REPOSITORY, Runbook
from tests.integration.support.playbooks.total_loss import OfflineDevice, Repository
from tests.integration.support.services.s3 import S3
from tests.real.support.broker import ManagedBroker
from tests.real.support.members import RealCluster
from tests.real.support.servers import REFERENCE_SERVER
from tests.scripts import real

CLASS_NAME = "standard"


def start_new_kubernetes_cluster():
    """Replace the test cluster. Return the server, and an S3 service on the only StorageClass."""
    with testbed.lock_testbed():
        cleanup.tear_down()
    testbed.ensure_running()
    connect_to_api_server.cache_clear()
    create_storage_class(CLASS_NAME)
    kubectl("create", "namespace", "s3")
    path = os.environ.get("SERVER")
    server = real.import_images(real.validate_servers(pathlib.Path(path), None)) if path else REFERENCE_SERVER
    return server, S3(Cluster("s3"), storage_class=CLASS_NAME)


def test_device_with_the_old_certificate_and_password_gets_its_messages_in_a_new_kubernetes_cluster(tmp_path):
    server, s3 = start_new_kubernetes_cluster()
    members = RealCluster.for_server(server, "robustmq")
    members.play_successfully("deploy", quick=False)
    ManagedBroker.deploy(members, quick=False)
    device = OfflineDevice(members)
    s3.apply_credentials(cluster=members)
    members.play_successfully("backup", quick=False, **s3.backup_variables)
    runbook = Runbook(members, tmp_path, {})
    runbook.save_repository_secret()
    shutil.copytree(Repository(s3, tmp_path).path, tmp_path / "bucket")

    _server, s3 = start_new_kubernetes_cluster()
    shutil.copytree(tmp_path / "bucket", Repository(s3, tmp_path).path)
    s3.reread_files()
    with LeakWatch(members.namespace, tmp_path) as watch:
        runbook.run("repository-secret")
        repository = {EXAMPLE_REPOSITORY: s3.backup_variables["pc_backup_repository"]}
        watch.outputs.append(runbook.run_and_follow("repository-plan", repository))
        device.assert_gets_its_messages()
        watch.assert_absent(device.secret_values)
    assert members.probe_health()["healthy"]
    members.remove()
    s3.cluster.remove()
    kubectl("delete", "storageclass", CLASS_NAME)


def test_move_under_load_to_a_new_kubernetes_cluster_loses_no_message_and_no_setting(tmp_path):
    server, s3 = start_new_kubernetes_cluster()
    move = Move(RealCluster.for_server(server, "robustmq"), s3, tmp_path)
    move.play_successfully("site.yml")
    move.leave()
    shutil.copytree(Repository(s3, tmp_path).path, tmp_path / "bucket")

    _server, s3 = start_new_kubernetes_cluster()
    shutil.copytree(tmp_path / "bucket", Repository(s3, tmp_path).path)
    s3.reread_files()
    move.copy_secrets()
    move.arrive()
    backup = move.play_successfully("backup", "-e", "pc_keep_last=1").last_result("pc_backup")
    assert backup["removed"] == [move.backup_id]
    move.members.remove()
    s3.cluster.remove()
    kubectl("delete", "storageclass", CLASS_NAME, move.members.namespace)
