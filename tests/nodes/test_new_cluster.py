# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A restore into a newly created Kubernetes cluster, from the repository, its password and the key."""

from __future__ import annotations

import os
import pathlib
import subprocess
import sys

import pytest

from testbed import topology
from tests.integration.broker.support import (
    assert_messages_kept,
    create_key_file,
    create_storage_class,
    deploy_with_messages,
    read_data_pvcs,
    restore,
)
from tests.integration.support.cluster import connect_to_api_server, kubectl
from tests.integration.support.members.member_processes import find_volume_mount
from tests.integration.support.playbooks.backup_runs import create_backup
from tests.integration.support.playbooks.restore_runs import run_restore
from tests.integration.support.services.s3 import S3
from tests.real.support.broker import ManagedBroker
from tests.real.support.members import RealCluster
from tests.real.support.servers import REFERENCE_SERVER
from tests.scripts import real


def open_cluster(namespace):
    """Return a cluster of the real server if ``SERVER`` is set, and else of the reference member."""
    path = os.environ.get("SERVER")
    server = real.import_images(real.validate_servers(pathlib.Path(path), None)) if path else REFERENCE_SERVER
    return RealCluster.for_server(server, namespace)


def run_testbed(*arguments):
    subprocess.run([sys.executable, "-m", "testbed", *arguments], check=True)
    connect_to_api_server.cache_clear()  # a new cluster has new certificates


@pytest.fixture
def nodes():
    """Run on one node, whose volumes the test can read, and start the usual nodes again afterwards."""
    count = len(topology.list_current_nodes())
    run_testbed("up")
    yield
    run_testbed("down")
    run_testbed("up", "--nodes", str(count))


def test_restore_into_a_new_kubernetes_cluster_recovers_messages_on_another_storage_class(nodes, tmp_path):
    members, key = open_cluster("moved"), create_key_file(tmp_path)
    deploy_with_messages(members)
    settings = {**S3(members).backup_variables, **key}
    backup_id = create_backup(members, **settings)["id"]
    subprocess.run(["cp", "-a", find_volume_mount(members, "s3") / "bucket", tmp_path], check=True)

    run_testbed("down")
    run_testbed("up")
    members = open_cluster("moved")
    kubectl("create", "namespace", members.namespace)
    for name in ("ssd", "fast"):
        create_storage_class(name)
    s3 = S3(members)
    kubectl("delete", "storageclass", "ssd")  # only the S3 service needed it
    subprocess.run(["cp", "-a", tmp_path / "bucket", find_volume_mount(members, "s3")], check=True)
    s3.reread_files()

    plan = run_restore(members, backup_id, confirm=False, pc_restore_clone=True, **settings)
    assert plan.exit_code == 0 and "StorageClass/ssd" in plan.output, plan.output
    restore(members, backup_id, pc_restore_clone=True, pc_restore_storage_class="fast", **settings)
    assert read_data_pvcs(members, "storageClassName") == ["fast"] * 4
    assert_messages_kept(ManagedBroker(members))

    earlier_snapshots = s3.list_repository_files("snapshots")
    assert create_backup(members, pc_keep_last=1, pc_backup_source="cold", **settings)["removed"] == []
    assert earlier_snapshots < s3.list_repository_files("snapshots")
