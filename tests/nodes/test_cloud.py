# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The main operations in a row, with all of the testbed's settings that imitate a managed cluster.

``SNAPSHOT_SECONDS=180 MOVE_SECONDS=60`` gives the storage a cloud's real speed.
"""

from __future__ import annotations

import os
import time
import typing as t
from collections.abc import Iterator

import pytest

from testbed.switches import api_server
from tests.integration.support.access.openshift import assign_uid_ranges
from tests.integration.support.cluster import GENERATIONS, NAME, Cluster, PlaybookResult, kubectl
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.playbooks.call_health import probe_health
from tests.integration.support.playbooks.health_cases import poll_until_healthy
from tests.integration.support.playbooks.upgrade_runs import deploy_cluster, wait_for_writes
from tests.integration.support.services.slow_storage import TRANSIENT_SNAPSHOT_ERROR, slow_storage_class

from .support import SPARE_NODE, expect_no_lost_writes, read_member_nodes, run_successfully

SNAPSHOT_SECONDS = int(os.environ.get("SNAPSHOT_SECONDS", "45"))
MOVE_SECONDS = int(os.environ.get("MOVE_SECONDS", "8"))
NEXT_IMAGE = "ghcr.io/robustmq/robustmq:v0.4.12"
TIMEOUT = {"pc_step_timeout": 120 + 2 * (SNAPSHOT_SECONDS + MOVE_SECONDS)}


@pytest.fixture
def storage(cluster: Cluster) -> Iterator[dict[str, t.Any]]:
    """Yield the variables for slow zonal volumes, and translate the API server's address."""
    with (
        slow_storage_class(
            cluster,
            snapshotDelay=f"{SNAPSHOT_SECONDS}s",
            snapshotError=TRANSIENT_SNAPSHOT_ERROR,
            attachDelay=f"{MOVE_SECONDS / 2:g}s",
            detachDelay=f"{MOVE_SECONDS / 2:g}s",
        ) as variables,
        api_server.reset_afterwards(),
    ):
        api_server.translate()
        yield variables


def run_and_print(cluster: Cluster, playbook: str, **variables: t.Any) -> PlaybookResult:
    started_at = time.monotonic()
    run = run_successfully(cluster, playbook, **TIMEOUT, **variables)
    print(f"{run.output}\n{playbook} took {time.monotonic() - started_at:.0f} s", flush=True)
    return run


def read_warning_codes(cluster: Cluster) -> set[str]:
    return {concern["code"] for concern in probe_health(cluster.namespace, profile="v0_4")["concerns"]}


def test_deploy_upgrade_drain_backup_restore_and_replace_work_on_a_simulated_managed_cluster(
    cluster: Cluster, storage: dict[str, t.Any]
) -> None:
    cluster.profile, image, _groups = GENERATIONS[-1]
    cluster.ordinals = (1, 2, 3)
    deployment = {**storage, **TIMEOUT, "pc_storage_size": "256Mi"}
    with assign_uid_ranges(cluster) as ranges:
        deploy_cluster(cluster, pc_image=image, pc_log_hold=False, **deployment)
        kubectl("uncordon", SPARE_NODE)

        with expect_no_lost_writes(cluster) as before_backup:
            run_and_print(cluster, "upgrade", pc_image=NEXT_IMAGE)
        # At the default rate, this slow move would be rejected, which test_moves.py covers.
        with expect_no_lost_writes(cluster, pause=0.2) as during_drain:
            run_and_print(cluster, "drain", pc_node="node-1", pc_cordon=True)
        assert SPARE_NODE in read_member_nodes(cluster).values()

        api_server.move()
        assert "policy_stale" in read_warning_codes(cluster)
        backup = run_and_print(cluster, "backup")
        assert backup.last_result("pc_backup")["level"] == 2 and TRANSIENT_SNAPSHOT_ERROR in backup.output
        deploy_cluster(cluster, **deployment)
        assert "policy_stale" not in read_warning_codes(cluster)

        with Writer(cluster) as after_backup:
            wait_for_writes(after_backup)
        backup_id = backup.last_result("pc_backup")["id"]
        run_and_print(
            cluster, "restore", pc_backup_id=backup_id, pc_confirm=NAME, pc_confirm_backup=backup_id
        )
        assert before_backup.find_lost_writes() == during_drain.find_lost_writes() == []
        assert after_backup.find_lost_writes(seconds=0) == after_backup.acknowledged

        replacement = {"pc_ordinal": 2, "pc_fill": "seed", "pc_discard": f"{NAME}-2"}
        with Writer(cluster, pause=0.5) as during_replacement:
            wait_for_writes(during_replacement)
            run_and_print(cluster, "replace_member", **replacement)

        health = poll_until_healthy(cluster, request_timeout=5, content="full", min_free_percent=0)
        assert {member["content"]["missing"] for member in health["members"]} == {0}
        for writer in (before_backup, during_drain, during_replacement):
            assert writer.find_lost_writes() == []
        for ordinal in cluster.ordinals:
            spec = cluster.get("pod", f"{NAME}-{ordinal}")["spec"]
            assert spec["securityContext"]["runAsUser"] == ranges.read_first_uid(cluster.namespace)
            assert spec["containers"][0]["image"] == NEXT_IMAGE
