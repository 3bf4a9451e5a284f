# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Retention keeps the backups from before a cluster was recreated or restored."""

from __future__ import annotations

import pathlib

import pytest

from tests.integration.support.cluster import GENERATIONS, NAME, Cluster, Object
from tests.integration.support.members.raw_grpc import get_key, put_key
from tests.integration.support.playbooks import releases
from tests.integration.support.playbooks.backup_runs import create_backup, list_snapshot_contents
from tests.integration.support.playbooks.restore_runs import run_restore
from tests.integration.support.playbooks.upgrade_runs import deploy_cluster

pytestmark = pytest.mark.long

PROFILE, IMAGE, _GROUPS = GENERATIONS[2]


def read_warning(result: Object) -> str:
    return "".join(each["message"] for each in result["concerns"] if each["code"] == "earlier_backups_kept")


def read_member_ip(cluster: Cluster) -> str:
    return str(cluster.get("pod", f"{NAME}-1")["status"]["podIP"])


def test_retention_keeps_the_backups_from_before_a_cluster_was_recreated_or_restored(
    cluster: Cluster,
) -> None:
    """https://github.com/backube/volsync/issues/627"""
    cluster.profile, cluster.ordinals = PROFILE, (1, 2, 3)
    deploy_cluster(cluster, pc_profile=PROFILE, pc_image=IMAGE)
    put_key(read_member_ip(cluster), "/orders", "42")
    with_data = create_backup(cluster, pc_keep_last=1)

    cluster.play_successfully("destroy", pc_confirm=NAME, pc_destroy_claims=True)
    deploy_cluster(cluster, pc_profile=PROFILE, pc_image=IMAGE)
    empty = create_backup(cluster, pc_keep_last=1)
    assert empty["removed"] == [] and with_data["id"] in read_warning(empty)

    run = run_restore(cluster, with_data["id"])
    assert run.exit_code == 0, run.output
    assert get_key(read_member_ip(cluster), "/orders") == "42"
    restored = create_backup(cluster, pc_keep_last=1)
    assert restored["removed"] == [] and empty["id"] in read_warning(restored)

    create_backup(cluster, pc_delete_kept=f"{with_data['id']},{empty['id']}", pc_confirm=NAME)
    assert len(list_snapshot_contents(cluster)) == 3
    newest = create_backup(cluster, pc_keep_last=1)
    assert newest["removed"] == [restored["id"]] and restored["id"] in newest["summary"]
    assert not read_warning(newest)


def test_retention_deletes_a_backup_of_an_earlier_release_even_if_the_new_one_copies_another_member(
    cluster: Cluster, tmp_path: pathlib.Path
) -> None:
    cluster.env = releases.install_release(releases.THIRD, tmp_path)
    deploy_cluster(cluster)
    earlier = create_backup(cluster)
    cluster.env = {}
    newest = create_backup(cluster, pc_keep_last=1, pc_ordinal=1)
    assert newest["member"] != earlier["member"]
    assert newest["removed"] == [earlier["id"]] and not read_warning(newest)
