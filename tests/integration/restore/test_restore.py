# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster comes back from one member's copy: what is there again, what is lost, what is kept, and what can
be undone.
"""

from __future__ import annotations

import json
import pathlib

import pytest

from tests.integration.support.cluster import NAME, Cluster, kubectl, wait_healthy
from tests.integration.support.members import faults
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.playbooks import replace_runs
from tests.integration.support.playbooks.backup_runs import (
    UNFROZEN_SNAPSHOTS,
    create_backup,
    read_verified_manifest,
)
from tests.integration.support.playbooks.call_health import probe_health, reason_codes
from tests.integration.support.playbooks.health_cases import accepts_writes
from tests.integration.support.playbooks.restore_runs import (
    KEPT_ANNOTATION,
    assert_writes_match_log,
    count_possible_extra_entries,
    deploy_and_read_log_end,
    destroy_members_and_data,
    list_surviving_writes,
    read_all_pvs,
    read_bound_pv_names,
    read_journal,
    read_log_end,
    roll_back_restore,
    run_restore,
    start_restore,
)
from tests.integration.support.playbooks.upgrade_runs import wait_for_condition

RETAIN = "Retain"


@pytest.mark.long
def test_a_running_cluster_goes_back_to_its_backup_and_keeps_the_old_volumes(cluster: Cluster) -> None:
    began = deploy_and_read_log_end(cluster)
    with Writer(cluster) as writer:
        backup = create_backup(cluster)
    policy = cluster.get("networkpolicy", NAME)["spec"]
    before, written, ended = (
        read_bound_pv_names(cluster),
        cluster.read_resource_versions(),
        read_log_end(cluster),
    )
    planned = run_restore(cluster, "latest", confirm=False)
    assert planned.exit_code == 0 and planned.changed == 0 and cluster.read_resource_versions() == written, (
        planned.output
    )
    plan = planned.last_result("pc_restore")
    assert (
        plan["state"] == "planned"
        and plan["backup"]["id"] == backup["id"]
        and f"confirm_id={backup['id']}" in plan["plan"][-1]
    )
    run = run_restore(cluster, backup["id"])
    assert run.exit_code == 0, run.output
    result, found = run.last_result("pc_restore"), read_verified_manifest(cluster, backup["id"])
    wait_healthy(cluster)
    assert_writes_match_log(cluster, writer, found, began)
    (lost,) = result["lost"]
    assert lost == plan["lost"][0]
    assert (lost["first"], lost["last"]) == (found["opened"]["metadata_0"]["last_log"] + 1, ended.last_index)
    lost_writes = len(writer.acknowledged) - len(list_surviving_writes(cluster, writer))
    extra = count_possible_extra_entries(len(writer.timed_out), ended.term - began.term)
    assert lost_writes <= lost["entries"] <= lost_writes + extra
    known = read_all_pvs()
    assert {k["volume"] for k in result["kept"]} == set(before.values()) and not set(
        read_bound_pv_names(cluster).values()
    ) & set(before.values())
    assert all(
        known[v]["spec"]["persistentVolumeReclaimPolicy"] == RETAIN
        and KEPT_ANNOTATION in known[v]["metadata"]["annotations"]
        for v in before.values()
    )
    assert cluster.get("networkpolicy", NAME)["spec"] == policy and read_journal(cluster)["ended"] == "done"
    assert cluster.run_module("pc_pvc_check")["reasons"] == []
    written = {k: v for k, v in cluster.read_resource_versions().items() if not k.startswith("Lease")}
    again = run_restore(cluster, backup["id"])
    assert (
        again.exit_code == 0 and again.changed == 0 and again.last_result("pc_restore")["state"] == "done"
    ), again.output
    assert roll_back_restore(cluster, backup["id"]).failure()["reason"] == "restore_opened"
    assert {k: v for k, v in cluster.read_resource_versions().items() if not k.startswith("Lease")} == written
    for row in result["kept"]:
        kubectl(*row["remove"].replace("'", "").split()[1:])
    wait_for_condition(lambda: not set(read_all_pvs()) & set(before.values()), "the old volumes are gone")


def test_all_members_and_volumes_destroyed_under_load_come_back(cluster: Cluster) -> None:
    began = deploy_and_read_log_end(cluster)
    with Writer(cluster) as writer:
        backup = create_backup(cluster, **UNFROZEN_SNAPSHOTS)
        destroy_members_and_data(cluster)
    assert read_bound_pv_names(cluster) == {}
    run = run_restore(cluster, backup["id"])
    assert run.exit_code == 0, run.output
    wait_healthy(cluster)
    found = read_verified_manifest(cluster, backup["id"])
    assert_writes_match_log(cluster, writer, found, began)
    assert found["opened"]["metadata_0"]["last_log"] >= backup["fence"]["metadata_0"]
    (lost,) = run.last_result("pc_restore")["lost"]
    assert (lost["first"], lost["last"]) == (found["opened"]["metadata_0"]["last_log"] + 1, None), (
        "nobody was left to tell the newest"
    )
    assert create_backup(cluster)["level"] == 2


def test_a_namespace_that_was_deleted_is_restored_by_the_same_call(
    cluster: Cluster, tmp_path: pathlib.Path
) -> None:
    key = {"pc_backup_signing_key_file": str(tmp_path / "key")}
    (tmp_path / "key").write_text("0123456789abcdef")
    began = deploy_and_read_log_end(cluster)
    with Writer(cluster) as writer:
        backup = create_backup(cluster, **key)
    found = json.loads(cluster.get("configmap", f"{NAME}-b-{backup['id']}")["data"]["manifest.json"])
    image = cluster.get("statefulset", NAME)["spec"]["template"]["spec"]
    kubectl("delete", "namespace", cluster.namespace)
    unsigned = run_restore(cluster, "latest", confirm=False)
    assert (
        unsigned.failure()["reason"] == "backup_missing" and "signature_unknown" in unsigned.failure()["msg"]
    )
    run = run_restore(cluster, backup["id"], **key)
    assert run.exit_code == 0, run.output
    wait_healthy(cluster)
    assert_writes_match_log(cluster, writer, found, began)
    assert cluster.get("statefulset", NAME)["spec"]["template"]["spec"] == image
    assert "StatefulSet/placement-center" in run.last_result("pc_restore")["made"]
    again = cluster.play("deploy")
    assert again.exit_code == 0 and again.changed == 0, f"it is what a deployment makes: {again.output}"
    assert create_backup(cluster, **key)["level"] == 2


def check_rollback_of_a_killed_restore_keeps_the_newest_data(cluster: Cluster, backup: str) -> None:
    with Writer(cluster) as writer:
        wait_for_condition(lambda: len(writer.acknowledged) > 20, "writes after the backup")
    before = read_bound_pv_names(cluster)
    run = start_restore(cluster, backup)
    run.wait_until(
        lambda: any(v not in before.values() for v in read_bound_pv_names(cluster).values()),
        "the first claim exchanged",
        180,
    )
    run.kill()
    assert cluster.play("deploy").failure()["reason"] == "restore_unfinished"
    other = run_restore(cluster, "20200101-000000-aaaa", confirm=False).failure()
    assert other["reason"] == "restore_unfinished", other
    back = roll_back_restore(cluster, backup)
    assert back.exit_code == 0 and back.last_result("pc_restore")["state"] == "rolled_back", back.output
    assert back.last_result("pc_health")["healthy"], back.output
    assert read_bound_pv_names(cluster) == before and writer.find_lost_writes() == []
    assert roll_back_restore(cluster, backup).failure()["reason"] == "nothing_to_roll_back"
    assert not [
        v
        for v in read_all_pvs().values()
        if v["spec"]["claimRef"]["namespace"] == cluster.namespace
        and KEPT_ANNOTATION in v["metadata"].get("annotations", {})
    ]
    assert accepts_writes(cluster, "after")


def check_restore_ends_an_unfinished_replacement(cluster: Cluster, backup: str) -> None:
    faults.corrupt_member(cluster, 1)
    run = replace_runs.start_replace(cluster, 1)
    run.wait_until(lambda: replace_runs.read_replace_phase(cluster) == "held", "its claim is held")
    run.kill()
    assert "replacement_unfinished" in reason_codes(probe_health(cluster.namespace))
    ended = run_restore(cluster, backup)
    assert ended.exit_code == 0, ended.output
    wait_healthy(cluster)
    assert (
        replace_runs.read_replace_phase(cluster) == ""
        and reason_codes(probe_health(cluster.namespace)) == set()
    )


@pytest.mark.long
def test_a_killed_restore_is_rolled_back_and_the_next_ends_a_killed_replacement(cluster: Cluster) -> None:
    deploy_and_read_log_end(cluster)
    backup = create_backup(cluster)["id"]
    check_rollback_of_a_killed_restore_keeps_the_newest_data(cluster, backup)
    check_restore_ends_an_unfinished_replacement(cluster, backup)
