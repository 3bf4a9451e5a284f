# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Backups that are hurt while they run: each ends with its code, leaves nothing, and costs the cluster
nothing.
"""

from __future__ import annotations

import calendar
import contextlib
import time
import typing as t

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
from tests.phrases import Phrase

DATA = [f"data-{NAME}-{ordinal}" for ordinal in range(3)]


@contextlib.contextmanager
def written_to(cluster: Cluster) -> t.Iterator[None]:
    """Write during the block. Then assert that no write is lost and that no member has restarted."""
    before = identities(cluster)
    with Writer(cluster) as writer:
        yield
    assert writer.find_lost_writes() == []
    assert identities(cluster) == before


def identities(cluster: Cluster) -> dict[str, tuple[str, int]]:
    """Of every member's pod: its UID, and how often its container was started again."""
    pods = [
        p for p in cluster.get("pods")["items"] if p["metadata"]["name"] in {f"{NAME}-{o}" for o in range(3)}
    ]
    return {
        p["metadata"]["name"]: (p["metadata"]["uid"], p["status"]["containerStatuses"][0]["restartCount"])
        for p in pods
    }


def nothing_left(cluster: Cluster, *claims: str, kept: int = 0) -> None:
    """No tool, no volume of one, no snapshot but what backups are, and the Lease is free."""
    assert list_backup_leftovers(cluster) == []
    wait_for_condition(
        lambda: len(list_snapshot_contents(cluster)) == kept,
        "the storage keeps no snapshot that is no backup",
    )
    wait_for_condition(
        lambda: list_pv_claim_names(cluster) == sorted([*DATA, *claims]),
        "the volumes that were made for a moment are gone",
    )
    assert not cluster.get("lease", f"{NAME}-operation")["spec"].get("holderIdentity")


def check_failing_or_full_storage_is_reported_before_copying(cluster: Cluster, s3: S3) -> None:
    given = {**s3.backup_variables, "pc_step_timeout": 12}
    with s3.fail_requests():
        failed = expect_backup_failure(cluster, **given)
        assert failed["reason"] == "repository_unreachable" and "a disk is on fire" in failed["msg"], failed
    with fill_volume(find_volume_mount(cluster, "s3")):
        full = expect_backup_failure(cluster, pc_backup_method="restic", pc_backup_repository="pvc:s3/other")
        assert full["reason"] == "repository_full", full
    # A missing Secret is reported long before the step timeout.
    unknown = expect_backup_failure(
        cluster, **s3.backup_variables, pc_backup_secret="nobodys", pc_step_timeout=300
    )
    assert unknown["reason"] == "mover_stuck" and 'secret "nobodys" not found' in unknown["msg"], unknown
    nothing_left(cluster, "s3")


def check_storage_faults_before_and_after_the_first_backup(cluster: Cluster, s3: S3) -> None:
    given = {**s3.backup_variables, "pc_step_timeout": 15}
    with s3.refuse_connections():
        assert expect_backup_failure(cluster, **given)["reason"] == "repository_unreachable"
    s3.apply_credentials("another")
    denied = expect_backup_failure(cluster, **s3.backup_variables)
    assert denied["reason"] == "repository_forbidden" and SECRET_KEY not in str(denied), denied
    s3.apply_credentials()
    assert create_backup(cluster, **s3.backup_variables)["level"] == 2
    with fill_volume(find_volume_mount(cluster, "s3")):
        # rclone does not report that its disk is full.
        assert expect_backup_failure(cluster, **given)["reason"] == "repository_unreachable"
    add_random_data(cluster, 64)
    run = start_backup(cluster, **given, **SLOW_MOVER)
    run.wait_until(lambda: list_running_job_pods(cluster, "-store"), "restic stores")
    with s3.reset_connections():
        assert run.wait_for_exit() == 2, run.output
    assert "reason code repository_unreachable" in run.output, run.output
    nothing_left(cluster, "s3")


@pytest.mark.long
def test_a_backup_reports_each_fault_of_the_repository_storage(cluster: Cluster) -> None:
    deploy_cluster(cluster)
    wait_healthy(cluster)
    s3 = S3(cluster)
    with written_to(cluster):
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
        nothing_left(cluster)
        run = start_backup(cluster)
        run.wait_until(lambda: snapshots(cluster), "a snapshot that waits")
        forget(cluster)
        assert gone(run)
    nothing_left(cluster)
    run = start_backup(cluster)
    run.wait_until(lambda: Phrase.SNAPSHOT_READY in run.output, "a snapshot that is ready")
    forget(cluster)
    assert gone(run)
    nothing_left(cluster)


def check_unreadable_or_lagging_source_is_rejected(cluster: Cluster) -> None:
    locked = find_data_dir(cluster, 2) / "locked"
    locked.write_text("the copy pod cannot read this file")
    locked.chmod(0o600)
    unread = expect_backup_failure(cluster)
    assert unread["reason"] == "backup_incomplete" and "locked" in unread["msg"], unread
    locked.unlink()
    with inject_fault(cluster, 2, "slow_catch_up", "--value", "1000"):
        eventually.wait_until(
            lambda: lag(cluster, 2), lambda found: found > 100, message="it has not fallen behind"
        )
        assert expect_backup_failure(cluster, pc_ordinal=2)["reason"] == "voter_not_fit"
        assert run_backup(cluster, "--check").last_result("pc_backup")["member"] != 2
    nothing_left(cluster)


def check_empty_source_is_rejected(cluster: Cluster) -> None:
    with hide_volume_contents(find_data_dir(cluster, 2)):
        assert expect_backup_failure(cluster, pc_ordinal=2)["reason"] == "source_empty"
    nothing_left(cluster)
    wait_healthy(cluster)


@pytest.mark.long
def test_bad_options_snapshots_and_sources_create_no_backup(cluster: Cluster) -> None:
    deploy_cluster(cluster)
    wait_healthy(cluster)
    check_unusable_options_are_rejected(cluster)
    with written_to(cluster):
        check_failed_or_deleted_snapshot_fails_the_backup(cluster)
        check_unreadable_or_lagging_source_is_rejected(cluster)
    check_empty_source_is_rejected(cluster)


def start_backup(cluster: Cluster, **variables: t.Any) -> PlaybookProcess:
    """Start a backup in the background, so that the test can disrupt it."""
    return start_upgrade(cluster, playbook="backup", **{"pc_step_timeout": 60, **variables})


def snapshots(cluster: Cluster) -> list[str]:
    """The VolumeSnapshots that nobody has deleted."""
    return [
        o["metadata"]["name"]
        for o in cluster.get("volumesnapshot")["items"]
        if "deletionTimestamp" not in o["metadata"]
    ]


def forget(cluster: Cluster) -> None:
    """Delete every VolumeSnapshot, as somebody who tidies up."""
    kubectl("delete", "volumesnapshot", "--all", "-n", cluster.namespace, "--wait=false")


def gone(run: PlaybookProcess) -> bool:
    """It has ended, and says that its snapshot is gone."""
    assert run.wait_for_exit() == 2, run.output
    return "reason code snapshot_gone" in run.output


@pytest.mark.long
def test_an_election_that_falls_into_a_copy_spoils_it_and_it_is_made_again(cluster: Cluster) -> None:
    deploy_cluster(
        cluster, pc_config={"raft": {"election_timeout_min_ms": 1000, "election_timeout_max_ms": 2000}}
    )
    wait_healthy(cluster)
    with Writer(cluster) as writer:
        first = wait_for_leader_among(cluster, 0, 1, 2)
        with fail_snapshots(cluster, 2, "UNAVAILABLE the storage is busy") as fault:
            run = start_backup(cluster)
            run.wait_until(lambda: snapshots(cluster), "a snapshot that waits")
            with suspend_members(cluster, first):
                wait_for_leader_among(cluster, *{0, 1, 2} - {first})
            fault.unlink()
            assert run.wait_for_exit() == 0, run.output
        assert Phrase.SNAPSHOT_DISCARDED in run.output and run.output.count(Phrase.COMMIT_INDEX_READ) == 2, (
            run.output
        )
    wait_healthy(cluster)
    nothing_left(cluster, kept=1)
    assert writer.find_lost_writes() == []


def lag(cluster: Cluster, ordinal: int) -> int:
    """How many entries of its leader's a member has not applied."""
    applied = [cluster.read_raft_metrics(o)["metadata_0"]["last_applied"]["index"] for o in range(3)]
    return int(max(applied) - applied[ordinal])


@pytest.mark.long
def test_a_backup_warns_about_clock_skew_and_uses_the_time_of_kubernetes(cluster: Cluster) -> None:
    deploy_cluster(cluster)
    wait_healthy(cluster)
    with written_to(cluster):
        for backup_count, skew_seconds in enumerate((-600, 600), start=1):
            with faulty_api_proxy(clock_skew_seconds=skew_seconds) as (options, _done):
                result = cluster.run_module("pc_backup", **options)
            assert not result.get("failed"), (skew_seconds, result)
            assert [c["code"] for c in result["concerns"]] == ["clock_off"], (skew_seconds, result)
            created = calendar.timegm(
                time.strptime(read_verified_manifest(cluster, result["id"])["created"], "%Y-%m-%dT%H:%M:%SZ")
            )
            assert abs(created - time.time() - skew_seconds) < 120, skew_seconds
            nothing_left(cluster, kept=backup_count)
