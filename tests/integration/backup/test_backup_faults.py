# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A backup that meets a fault fails with its reason code, leaves nothing behind and does no harm."""

from __future__ import annotations

import calendar
import contextlib
import time
import typing as t
from collections.abc import Iterator

import pytest

from tests.integration.support import eventually
from tests.integration.support.access.api_proxy import faulty_api_proxy
from tests.integration.support.cluster import NAME, Cluster, kubectl, wait_healthy
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.members.faults import (
    fail_snapshots,
    fill_volume,
    hide_volume_contents,
    inject_fault,
    suspend_members,
)
from tests.integration.support.members.member_processes import find_data_dir, find_volume_mount
from tests.integration.support.playbooks.backup_runs import (
    RESTIC,
    SLOW_MOVER,
    add_random_data,
    create_backup,
    expect_backup_failure,
    list_backup_leftovers,
    list_pv_claim_names,
    list_running_job_pods,
    list_snapshot_contents,
    read_verified_manifest,
    run_backup,
)
from tests.integration.support.playbooks.upgrade_runs import (
    PlaybookProcess,
    deploy_cluster,
    start_upgrade,
    wait_for_condition,
    wait_for_leader_among,
)
from tests.integration.support.services.s3 import S3, SECRET_KEY
from tests.support.phrases import Phrase

DATA_PVCS = [f"data-{NAME}-{ordinal}" for ordinal in range(3)]


@contextlib.contextmanager
def assert_cluster_undisturbed(cluster: Cluster) -> Iterator[None]:
    """Write during the block. Then assert that no write is lost and that no member has restarted."""
    before = read_pod_identities(cluster)
    with Writer(cluster) as writer:
        yield
    assert writer.find_lost_writes() == []
    assert read_pod_identities(cluster) == before


def read_pod_identities(cluster: Cluster) -> dict[str, tuple[str, int]]:
    """Return the UID and the container restart count of each member's pod."""
    pods = [
        p for p in cluster.get("pods")["items"] if p["metadata"]["name"] in {f"{NAME}-{o}" for o in range(3)}
    ]
    return {
        p["metadata"]["name"]: (p["metadata"]["uid"], p["status"]["containerStatuses"][0]["restartCount"])
        for p in pods
    }


def assert_no_leftovers(cluster: Cluster, *extra_pvcs: str, snapshot_count: int = 0) -> None:
    """Assert that no helper object, temporary volume or surplus snapshot is left, and the Lease is free."""
    assert list_backup_leftovers(cluster) == []
    wait_for_condition(
        lambda: len(list_snapshot_contents(cluster)) == snapshot_count,
        "only the backups' snapshots are left",
    )
    wait_for_condition(
        lambda: list_pv_claim_names(cluster) == sorted([*DATA_PVCS, *extra_pvcs]),
        "the temporary volumes are deleted",
    )
    assert not cluster.get("lease", f"{NAME}-operation")["spec"].get("holderIdentity")


def check_failing_or_full_storage_is_reported_before_copying(cluster: Cluster, s3: S3) -> None:
    variables = {**s3.backup_variables, "pc_step_timeout": 12}
    with s3.fail_requests():
        failed = expect_backup_failure(cluster, **variables)
        assert failed["reason"] == "repository_unreachable" and "a disk is on fire" in failed["msg"], failed
    with fill_volume(find_volume_mount(cluster, "s3")):
        full = expect_backup_failure(cluster, pc_backup_method="restic", pc_backup_repository="pvc:s3/other")
        assert full["reason"] == "repository_full", full
    # A missing Secret is reported long before the step timeout.
    missing_secret = expect_backup_failure(
        cluster, **s3.backup_variables, pc_backup_secret="nobodys", pc_step_timeout=300
    )
    assert (
        missing_secret["reason"] == "mover_stuck" and 'secret "nobodys" not found' in missing_secret["msg"]
    ), missing_secret
    assert_no_leftovers(cluster, "s3")


def check_storage_faults_before_and_after_the_first_backup(cluster: Cluster, s3: S3) -> None:
    variables = {**s3.backup_variables, "pc_step_timeout": 15}
    with s3.refuse_connections():
        assert expect_backup_failure(cluster, **variables)["reason"] == "repository_unreachable"
    s3.apply_credentials("another")
    denied = expect_backup_failure(cluster, **s3.backup_variables)
    assert denied["reason"] == "repository_forbidden" and SECRET_KEY not in str(denied), denied
    s3.apply_credentials()
    assert create_backup(cluster, **s3.backup_variables)["level"] == 2
    with fill_volume(find_volume_mount(cluster, "s3")):
        # rclone does not report that its disk is full.
        assert expect_backup_failure(cluster, **variables)["reason"] == "repository_unreachable"
    add_random_data(cluster, 64)
    run = start_backup(cluster, **variables, **SLOW_MOVER)
    run.wait_until(lambda: list_running_job_pods(cluster, "-store"), "restic uploads")
    with s3.reset_connections():
        assert run.wait_for_exit() == 2, run.output
    assert "reason code repository_unreachable" in run.output, run.output
    assert_no_leftovers(cluster, "s3")


@pytest.mark.long
def test_a_backup_reports_each_fault_of_the_repository_storage(cluster: Cluster) -> None:
    deploy_cluster(cluster)
    wait_healthy(cluster)
    s3 = S3(cluster)
    with assert_cluster_undisturbed(cluster):
        check_failing_or_full_storage_is_reported_before_copying(cluster, s3)
        check_storage_faults_before_and_after_the_first_backup(cluster, s3)


def check_unusable_options_are_rejected(cluster: Cluster) -> None:
    before = cluster.read_resource_versions()
    assert expect_backup_failure(cluster, pc_backup_method="restic")["reason"] == "repository_missing"
    assert expect_backup_failure(cluster, **RESTIC, pc_backup_source="live")["reason"] == "live_copy_refused"
    assert (
        expect_backup_failure(
            cluster, pc_backup_method="restic", pc_backup_repository="rest:https://me:word@host/"
        )["reason"]
        == "bad_input"
    )
    assert (
        expect_backup_failure(cluster, pc_snapshot_class="foreign-snapshots")["reason"] == "no_snapshot_class"
    )
    assert (
        cluster.read_resource_versions() == before
        and list_backup_leftovers(cluster) == []
        and list_snapshot_contents(cluster) == []
    )


def check_failed_or_deleted_snapshot_fails_the_backup(cluster: Cluster) -> None:
    with fail_snapshots(cluster, 2, "RESOURCE_EXHAUSTED too many snapshots"):
        failed = expect_backup_failure(cluster, pc_step_timeout=20)
        assert failed["reason"] == "snapshot_failed" and "too many snapshots" in failed["msg"], failed
        assert_no_leftovers(cluster)
        run = start_backup(cluster)
        run.wait_until(lambda: list_snapshots(cluster), "a pending snapshot")
        delete_snapshots(cluster)
        assert has_failed_with_snapshot_gone(run)
    assert_no_leftovers(cluster)
    run = start_backup(cluster)
    run.wait_until(lambda: Phrase.SNAPSHOT_READY in run.output, "a snapshot that is ready")
    delete_snapshots(cluster)
    assert has_failed_with_snapshot_gone(run)
    assert_no_leftovers(cluster)


def check_unreadable_or_lagging_source_is_rejected(cluster: Cluster) -> None:
    locked = find_data_dir(cluster, 2) / "locked"
    locked.write_text("the copy pod cannot read this file")
    locked.chmod(0o600)
    failure = expect_backup_failure(cluster)
    assert failure["reason"] == "backup_incomplete" and "locked" in failure["msg"], failure
    locked.unlink()
    with inject_fault(cluster, 2, "slow_catch_up", "--value", "1000"):
        eventually.wait_until(
            lambda: read_lag(cluster, 2), lambda entries: entries > 100, message="member 2 does not lag"
        )
        assert expect_backup_failure(cluster, pc_ordinal=2)["reason"] == "voter_not_fit"
        assert run_backup(cluster, "--check").last_result("pc_backup")["member"] != 2
    assert_no_leftovers(cluster)


def check_empty_source_is_rejected(cluster: Cluster) -> None:
    with hide_volume_contents(find_data_dir(cluster, 2)):
        assert expect_backup_failure(cluster, pc_ordinal=2)["reason"] == "source_empty"
    assert_no_leftovers(cluster)
    wait_healthy(cluster)


@pytest.mark.long
def test_bad_options_snapshots_and_sources_create_no_backup(cluster: Cluster) -> None:
    deploy_cluster(cluster)
    wait_healthy(cluster)
    check_unusable_options_are_rejected(cluster)
    with assert_cluster_undisturbed(cluster):
        check_failed_or_deleted_snapshot_fails_the_backup(cluster)
        check_unreadable_or_lagging_source_is_rejected(cluster)
    check_empty_source_is_rejected(cluster)


def start_backup(cluster: Cluster, **variables: t.Any) -> PlaybookProcess:
    """Start a backup in the background, so that the test can disrupt it."""
    return start_upgrade(cluster, playbook="backup", **{"pc_step_timeout": 60, **variables})


def list_snapshots(cluster: Cluster) -> list[str]:
    """Return the names of the VolumeSnapshots that are not being deleted."""
    return [
        o["metadata"]["name"]
        for o in cluster.get("volumesnapshot")["items"]
        if "deletionTimestamp" not in o["metadata"]
    ]


def delete_snapshots(cluster: Cluster) -> None:
    """Delete every VolumeSnapshot, as an administrator might during a cleanup."""
    kubectl("delete", "volumesnapshot", "--all", "-n", cluster.namespace, "--wait=false")


def has_failed_with_snapshot_gone(run: PlaybookProcess) -> bool:
    """Assert that the run fails, and return whether its reason code is ``snapshot_gone``."""
    assert run.wait_for_exit() == 2, run.output
    return "reason code snapshot_gone" in run.output


@pytest.mark.long
def test_backup_discards_and_repeats_a_snapshot_that_overlaps_a_leader_election(cluster: Cluster) -> None:
    deploy_cluster(
        cluster, pc_config={"raft": {"election_timeout_min_ms": 1000, "election_timeout_max_ms": 2000}}
    )
    wait_healthy(cluster)
    with Writer(cluster) as writer:
        old_leader = wait_for_leader_among(cluster, 0, 1, 2)
        with fail_snapshots(cluster, 2, "UNAVAILABLE the storage is busy") as fault:
            run = start_backup(cluster)
            run.wait_until(lambda: list_snapshots(cluster), "a pending snapshot")
            with suspend_members(cluster, old_leader):
                wait_for_leader_among(cluster, *{0, 1, 2} - {old_leader})
            fault.unlink()
            assert run.wait_for_exit() == 0, run.output
        assert Phrase.SNAPSHOT_DISCARDED in run.output and run.output.count(Phrase.COMMIT_INDEX_READ) == 2, (
            run.output
        )
    wait_healthy(cluster)
    assert_no_leftovers(cluster, snapshot_count=1)
    assert writer.find_lost_writes() == []


def read_lag(cluster: Cluster, ordinal: int) -> int:
    """Return by how many applied entries the member lags the most advanced member."""
    applied = [cluster.read_raft_metrics(o)["metadata_0"]["last_applied"]["index"] for o in range(3)]
    return int(max(applied) - applied[ordinal])


@pytest.mark.long
def test_a_backup_warns_about_clock_skew_and_uses_the_time_of_kubernetes(cluster: Cluster) -> None:
    deploy_cluster(cluster)
    wait_healthy(cluster)
    with assert_cluster_undisturbed(cluster):
        for backup_count, skew_seconds in enumerate((-600, 600), start=1):
            with faulty_api_proxy(clock_skew_seconds=skew_seconds) as (options, _proxy):
                result = cluster.run_module("pc_backup", **options)
            assert not result.get("failed"), (skew_seconds, result)
            assert [c["code"] for c in result["concerns"]] == ["clock_off"], (skew_seconds, result)
            created = calendar.timegm(
                time.strptime(read_verified_manifest(cluster, result["id"])["created"], "%Y-%m-%dT%H:%M:%SZ")
            )
            assert abs(created - time.time() - skew_seconds) < 120, skew_seconds
            assert_no_leftovers(cluster, snapshot_count=backup_count)
