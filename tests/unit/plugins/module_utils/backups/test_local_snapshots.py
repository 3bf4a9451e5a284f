# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Snapshots that live with their volume: the warning, a restore without one node, and age limits."""

from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.backups import (
    catalog,
    local_snapshots,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.untrusted import read_record
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.manifest import Manifest
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.manifest_schemas import (
    to_stored_fields,
)

from tests.compatibility.recordings import load_manifest
from tests.support.messages import mentions

RECORDED, ROW = load_manifest("a47eda2e/v0_4", "backup")


def build_manifest(caught_up=(1, 2, 3), **snapshot_fields):
    """Return a manifest whose snapshots are on the nodes node-1 to node-3, and the broker's on node-101."""
    manifest = to_stored_fields(RECORDED)
    for volume in (manifest, *manifest["others"]):
        volume["data"]["snapshot"]["node"] = {"openebs.io/nodeid": f"node-{volume['source']['ordinal']}"}
        volume["data"]["snapshot"] |= snapshot_fields
    manifest["layout"] |= {
        "log_ends": {str(each): {group: [50, 50] for group in manifest["groups"]} for each in (1, 2, 3)},
        "caught_up": list(caught_up),
        "leaders": dict.fromkeys(manifest["groups"], 1),
    }
    return read_record(Manifest, manifest)


def test_warning_names_the_nodes_and_the_restic_command():
    (warning,) = local_snapshots.warn_about_snapshots_on_nodes(build_manifest())
    assert mentions(warning.message, "node-1", "node-101")
    assert "pc_backup_method=restic" in warning.format_hint()
    assert local_snapshots.warn_about_snapshots_on_nodes(RECORDED) == []


@pytest.mark.parametrize("lost", [[1], [2], [3], [1, 3]])
def test_member_whose_snapshot_is_lost_gets_another_members_copy(lost):
    manifest = local_snapshots.replace_lost_copies(build_manifest(), lost)
    copy_of = manifest.layout.copy_of
    assert sorted(copy_of) == [1, 2, 3] and set(copy_of.values()).isdisjoint(lost)
    assert manifest.restores_every_member


@pytest.mark.parametrize("lost, caught_up", [([101], (1, 2, 3)), ([1, 2, 3], (1, 2, 3)), ([1], (1,))])
def test_restore_is_refused_without_a_complete_set_of_copies(lost, caught_up):
    with pytest.raises(Refused, check=lambda error: error.reason == "snapshot_gone"):
        local_snapshots.replace_lost_copies(build_manifest(caught_up), lost)


def test_only_a_backup_that_failed_to_copy_a_ready_broker_satisfies_no_age_limit():
    assert replace(RECORDED, broker_omitted="The PVC is missing.").satisfies_age_limits
    assert not replace(RECORDED, broker_omitted="Failed.", broker_failed=True).satisfies_age_limits


@pytest.mark.parametrize("complete, codes", [([False], ["messages_not_covered"]), ([False, True], [])])
def test_age_limit_warns_if_every_recent_backup_is_incomplete(complete, codes):
    rows = [ROW | {"age_seconds": 60, "complete": each} for each in complete]
    assert [each.code for each in catalog.warn_if_recent_backups_are_incomplete(rows, 24)] == codes


@pytest.mark.parametrize("handle, is_on_node", [("bak://volume/backup", False), ("snap://volume/one", True)])
def test_snapshot_in_longhorns_backup_target_needs_neither_its_node_nor_its_volume(handle, is_on_node):
    manifest = build_manifest(handle=handle)
    rule = {"key": "kubernetes.io/hostname", "operator": "In", "values": ["node-1"]}
    affinity = {"required": {"nodeSelectorTerms": [{"matchExpressions": [rule]}]}}
    source = {"metadata": {"name": manifest.source.volume}, "spec": {"nodeAffinity": affinity}}
    assert bool(local_snapshots.index_node_labels(manifest)) is is_on_node
    assert local_snapshots.is_at_risk_if_deleted(manifest, source) is is_on_node
