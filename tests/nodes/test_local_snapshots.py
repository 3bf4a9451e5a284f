# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Snapshots that only their volume's node has, as on TopoLVM and OpenEBS ZFS."""

from tests.integration.broker.conftest import members
from tests.integration.broker.support import assert_messages_kept, deploy_with_messages, restore, run_status
from tests.integration.storage.support import list_codes
from tests.integration.support.cluster import kubectl
from tests.integration.support.playbooks.backup_runs import (
    PASSWORD,
    RESTIC,
    apply_restic_secret,
    create_backup,
    create_pvc,
    create_repository,
    expect_backup_failure,
    list_backup_leftovers,
)
from tests.integration.support.services.slow_storage import slow_storage_class
from tests.real.support.broker import POD

from .support import read_member_nodes, stop_node

__all__ = ["members"]
ZFS_RULES = {
    "reach": "node",
    "snapshotReach": "node",
    "restoreSize": "snapshot",
    "csi.storage.k8s.io/fstype": "xfs",
}


def test_backup_and_status_warn_and_a_restore_after_expand_needs_no_dead_node(members):
    members.has_default_probes = True
    with slow_storage_class(members, **ZFS_RULES) as storage:
        broker = deploy_with_messages(members, **storage)
        backup = create_backup(members)
        assert backup["members"] == [1, 2, 3] and list_codes(backup) == ["snapshots_on_nodes"]
        assert "pc_backup_method=restic" in run_status(members)["output"]
        members.play_successfully("expand", pc_storage_size="2Gi")
        members.play_successfully("drill")

        broker_node = members.get("pod", POD)["spec"]["nodeName"]
        dead_node = next(node for node in read_member_nodes(members).values() if node != broker_node)
        stop_node(dead_node)
        kubectl("taint", "node", dead_node, "node.kubernetes.io/out-of-service=nodeshutdown:NoExecute")
        result = restore(members, backup["id"], pc_step_timeout=300).last_result("pc_restore")
        assert {"snapshots_on_nodes", "claim_size"} <= set(list_codes(result))
        assert_messages_kept(broker)


def test_repository_on_one_node_is_rejected_for_snapshots_on_nodes(members):
    with slow_storage_class(members, **ZFS_RULES) as storage:
        members.play_successfully("deploy", **storage)
        create_pvc(members, "repository", "1Gi", storageClassName=storage["pc_storage_class"])
        apply_restic_secret(members, RESTIC_PASSWORD=PASSWORD)
        assert expect_backup_failure(members, **RESTIC)["reason"] == "repository_unsupported"
        assert not list_backup_leftovers(members)


def test_zonal_snapshots_are_cloned_in_the_zone_of_the_repository(members):
    members.play_successfully("deploy")
    assert len(set(read_member_nodes(members).values())) == 3
    create_repository(members)
    assert create_backup(members, **RESTIC)["members"] == [1, 2, 3]
