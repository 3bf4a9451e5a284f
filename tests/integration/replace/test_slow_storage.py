# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""On slow storage, a volume copy is measured first, and no disk is left behind."""

from __future__ import annotations

import json
import math
import time
import typing as t

import pytest

from tests.integration.support.access.operator_account import Operator
from tests.integration.support.cluster import GENERATIONS, NAME, Cluster, Object, PlaybookResult, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.playbooks.health_cases import poll_until_healthy
from tests.integration.support.playbooks.hint_follower import parse_suggested_pause
from tests.integration.support.playbooks.replace_runs import REPLACE_TIMEOUTS, run_replace
from tests.integration.support.playbooks.upgrade_runs import read_annotation, read_pod_uid
from tests.integration.support.services.slow_storage import (
    TRANSIENT_SNAPSHOT_ERROR,
    list_volumes_of_namespace,
    slow_storage_class,
)
from tests.support.phrases import Phrase

FORECAST_TOLERANCE = 0.35
LONGEST_NAME = "n" * 52


def deploy_v0_4(cluster: Cluster, **variables: t.Any) -> None:
    cluster.profile, image, _groups = GENERATIONS[-1]
    cluster.ordinals = (1, 2, 3)
    run = cluster.play(
        "deploy", pc_profile=cluster.profile, pc_image=image, pc_storage_size="128Mi", **variables
    )
    assert run.exit_code == 0, run.output


def get_plan_by_step(run: PlaybookResult) -> dict[str, Object]:
    assert run.exit_code == 0, run.output
    return {step["step"]: step for step in run.last_result("pc_replace_member")["plan"]}


def assert_no_records_missing(cluster: Cluster, writer: Writer) -> None:
    health = poll_until_healthy(cluster, request_timeout=5, content="full", min_free_percent=0)
    assert {member["content"]["missing"] for member in health["members"]} == {0}
    assert writer.acknowledged and writer.find_lost_writes() == []


def wait_for_temporary_volumes_to_disappear(cluster: Cluster) -> None:
    wait_until(lambda: not any("-seed-" in pvc for pvc in list_volumes_of_namespace(cluster).values()))


@pytest.mark.long
def test_replace_member_on_slow_storage_stops_no_member_until_given_the_write_pause_that_it_suggests(
    cluster: Cluster, operator: t.Callable[..., Operator]
) -> None:
    """The write rate would be low enough for a copy that takes 20 seconds."""
    account = operator("observe", "replace_member", "membership")
    options = {"pc_fill": "seed", "pc_discard": f"{NAME}-2", "pc_step_timeout": 300}
    with slow_storage_class(
        cluster,
        snapshotDelay="50s",
        snapshotError=TRANSIENT_SNAPSHOT_ERROR,
        createDelay="2s",
        attachDelay="2s",
    ) as storage:
        deploy_v0_4(cluster, pc_log_hold=False, **storage)
        cluster.env["K8S_AUTH_KUBECONFIG"] = account.kubeconfig
        pod_uids = [read_pod_uid(cluster, ordinal) for ordinal in cluster.ordinals]

        with Writer(cluster, 0.025) as writer:
            dry_run = run_replace(cluster, 2, "--check", **options)
            assert get_plan_by_step(dry_run)["copy"]["seconds"] is None
            assert Phrase.STORAGE_NOT_MEASURED in dry_run.last_result("pc_replace_member")["summary"]
            assert not read_annotation(cluster, "measured-snapshot-copy")

            refused_run = run_replace(cluster, 2, **options)
            print(refused_run.output)
            assert refused_run.failure()["reason"] == "log_window"
            assert TRANSIENT_SNAPSHOT_ERROR in refused_run.output
            assert [read_pod_uid(cluster, ordinal) for ordinal in cluster.ordinals] == pod_uids
            wait_for_temporary_volumes_to_disappear(cluster)

            scale_run = cluster.play("scale", quick=False, pc_replicas=5)
            assert scale_run.failure()["reason"] == "log_window"
            assert Phrase.MEASURES_STORAGE not in scale_run.output

            run = run_replace(
                cluster, 2, **options, pc_pause_writes=parse_suggested_pause(refused_run.failure())
            )
            forecast_seconds = get_plan_by_step(run)["pause"]["seconds"]
            assert Phrase.MEASURES_STORAGE not in run.output

    print(
        f"{run.output}\nforecast {forecast_seconds} s, writes paused for {writer.longest_gap_seconds:.1f} s"
    )
    assert forecast_seconds == pytest.approx(writer.longest_gap_seconds, rel=FORECAST_TOLERANCE)
    assert_no_records_missing(cluster, writer)
    wait_for_temporary_volumes_to_disappear(cluster)


@pytest.mark.long
def test_backup_survives_a_transient_volume_snapshot_error_and_scale_measures_the_storage_speed_once(
    cluster: Cluster,
) -> None:
    with slow_storage_class(cluster, snapshotDelay="15s", snapshotError=TRANSIENT_SNAPSHOT_ERROR) as storage:
        deploy_v0_4(cluster, **storage)
        backup = cluster.play("backup")
        assert backup.exit_code == 0 and TRANSIENT_SNAPSHOT_ERROR in backup.output, backup.output

        with Writer(cluster, 0.2) as writer:
            dry_run = cluster.play("scale", "--check", quick=False, pc_replicas=5)
            assert Phrase.STORAGE_NOT_MEASURED in dry_run.last_result("pc_scale")["summary"]
            run = cluster.play("scale", quick=False, pc_replicas=5, **REPLACE_TIMEOUTS)
        print(run.output)
        assert run.exit_code == 0 and run.output.count(Phrase.MEASURES_STORAGE) == 1

    assert json.loads(read_annotation(cluster, "measured-snapshot-copy"))["snapshot_seconds"] >= 15
    cluster.ordinals = (1, 2, 3, 4, 5)
    assert_no_records_missing(cluster, writer)
    wait_for_temporary_volumes_to_disappear(cluster)


@pytest.mark.long
def test_replace_member_measures_the_file_copy_time_again_after_a_write_pause_was_too_short(
    cluster: Cluster,
) -> None:
    """The first pause ends while the new volume is being provisioned. A VolumeSnapshotClass exists."""
    options = {"pc_name": LONGEST_NAME, "pc_fill": "files", "pc_discard": f"{LONGEST_NAME}-2"}
    with slow_storage_class(cluster, createDelay="25s") as storage:
        deploy_v0_4(cluster, pc_name=LONGEST_NAME, **storage)
        instant = dict.fromkeys(("snapshot_seconds", "clone_seconds", "attach_seconds"), 0)
        false_measurement = {"storage": storage["pc_storage_class"], "measured_at": time.time(), **instant}
        annotation = f"placement-center.robustmq.io/measured-file-copy={json.dumps(false_measurement)}"
        kubectl("annotate", "statefulset", LONGEST_NAME, "-n", cluster.namespace, annotation)

        plan = get_plan_by_step(run_replace(cluster, 2, "--check", **options, pc_pause_writes=600))
        too_short_run = run_replace(
            cluster, 2, **options, pc_pause_writes=math.ceil(plan["pause"]["seconds"]) + 3
        )
        print(too_short_run.output)
        assert too_short_run.failure()["reason"] == "pause_exceeded"
        wait_for_temporary_volumes_to_disappear(cluster)

        refused_run = run_replace(cluster, 2, **options)
        print(refused_run.output)
        assert (
            refused_run.failure()["reason"] == "pause_required"
            and Phrase.MEASURES_STORAGE in refused_run.output
        )

        run = run_replace(cluster, 2, **options, pc_pause_writes=parse_suggested_pause(refused_run.failure()))
        print(run.output)
        assert get_plan_by_step(run)["pause"]["bytes"]

    assert cluster.run_module("pc_health", name=LONGEST_NAME, wait_timeout=60, min_free_percent=0)["healthy"]
    wait_for_temporary_volumes_to_disappear(cluster)
