# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The content checks cover the brokers' records, and a snapshot install is recorded until the repair."""

from __future__ import annotations

import json
import typing as t
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

from tests.integration.support.access.operator_account import Operator
from tests.integration.support.cluster import GENERATIONS, NAME, Cluster, Object
from tests.integration.support.eventually import wait_until
from tests.integration.support.members import broker_records
from tests.integration.support.members.faults import suspend_until_log_is_purged
from tests.integration.support.playbooks.backup_runs import (
    LABEL_PREFIX,
    UNFROZEN_SNAPSHOTS,
    create_backup,
    read_verified_manifest,
    run_backup,
)
from tests.integration.support.playbooks.call_health import get_reason_codes_with_members, probe_health
from tests.integration.support.playbooks.health_cases import read_member_ip
from tests.integration.support.playbooks.replace_runs import find_member_pvc, run_replace

LEADER, FOLLOWER = 1, 3
ENTRY_COUNT = 1300  # a member that lags by more than 1,000 raft entries installs a snapshot
# On a busy machine a frozen follower outlasts the usual election timeout, and then takes over idle groups.
NO_ELECTIONS: Object = {"REFERENCE_ELECTION_MIN_MS": "300000", "REFERENCE_ELECTION_MAX_MS": "400000"}


def deploy(cluster: Cluster, **variables: t.Any) -> None:
    cluster.profile, image, _groups = GENERATIONS[-1]
    cluster.ordinals = (1, 2, 3)
    run = cluster.play("deploy", pc_profile=cluster.profile, pc_image=image, **variables)
    assert run.exit_code == 0, run.output


def probe_cluster_health(cluster: Cluster, **options: t.Any) -> Object:
    return probe_health(cluster.namespace, profile=cluster.profile, request_timeout=5, **options)


def write_many_entries(leader: str) -> None:
    """Write to ``data_0`` and ``offset_0``, but only change records that no check compares."""

    def write(number: int) -> None:
        broker_records.create_session(leader, "existing")
        broker_records.commit_offset(leader, "kafka-group", number)

    with ThreadPoolExecutor(max_workers=8) as pool:
        list(pool.map(write, range(ENTRY_COUNT)))


def read_recorded_installs(cluster: Cluster) -> Object:
    annotations = cluster.get("statefulset", NAME)["metadata"]["annotations"]
    return t.cast(Object, json.loads(annotations.get(f"{LABEL_PREFIX}/snapshot-installs", "{}")))


def test_health_reports_sessions_and_offsets_that_a_member_lost_in_a_raft_snapshot_install(
    cluster: Cluster, operator: Callable[..., Operator]
) -> None:
    observer_kubeconfig = str(operator("observer").kubeconfig)
    deploy(cluster, pc_env=NO_ELECTIONS, pc_log_hold=False)
    leader = read_member_ip(cluster, LEADER)
    broker_records.create_one_of_each(leader, "existing")
    wait_until(lambda: probe_cluster_health(cluster, content="full"), lambda result: bool(result["healthy"]))
    group = broker_records.subscribe(leader, "idle", "alarms")

    with suspend_until_log_is_purged(cluster, FOLLOWER, LEADER, ["data_0", "offset_0"]):
        for _attempt in range(20):  # these may wait in the member's socket and still arrive
            broker_records.create_session(leader, "existing")
            broker_records.commit_offset(leader, "kafka-group", 0)
        broker_records.create_session(leader, "idle")
        broker_records.commit_offset(leader, group, 5)
        write_many_entries(leader)

    def is_missing_both(result: Object) -> bool:
        missing = [(m["content"] or {}).get("missing") for m in result["members"]]
        return missing == [0, 0, 2] and get_reason_codes_with_members(result) == {
            ("content_missing", FOLLOWER)
        }

    wait_until(lambda: probe_cluster_health(cluster, kubeconfig=observer_kubeconfig), is_missing_both)
    run_backup(cluster, "--check", pc_ordinal=FOLLOWER)
    assert read_recorded_installs(cluster) == {}, "neither status nor check mode writes"

    assert cluster.play("restart", pc_step_timeout=5).exit_code != 0
    assert read_recorded_installs(cluster) == {
        find_member_pvc(cluster, FOLLOWER)["metadata"]["uid"]: ["data_0", "offset_0"]
    }
    write_many_entries(leader)
    wait_until(
        lambda: all(
            g["snapshot"]["index"] - g["purged"]["index"] >= 1000 for g in read_written_group_metrics(cluster)
        )
    )
    later = probe_cluster_health(cluster, kubeconfig=observer_kubeconfig, content="off")
    assert ("filled_by_snapshot", FOLLOWER) in {(r["code"], r["member"]) for r in later["concerns"]}

    repaired = run_replace(cluster, FOLLOWER, **UNFROZEN_SNAPSHOTS)
    assert repaired.exit_code == 0, repaired.output
    healthy = wait_until(
        lambda: probe_cluster_health(cluster, content="full"), lambda result: bool(result["healthy"])
    )
    assert "filled_by_snapshot" not in {r["code"] for r in healthy["concerns"]}


def read_written_group_metrics(cluster: Cluster) -> list[Object]:
    """Return the follower's metrics of the two groups that were written to."""
    metrics = cluster.read_raft_metrics(FOLLOWER)
    return [metrics["data_0"], metrics["offset_0"]]


def test_backup_manifest_counts_each_kind_of_mqtt_broker_record_and_the_restore_test_passes(
    cluster: Cluster,
) -> None:
    deploy(cluster)
    expected = broker_records.create_one_of_each(read_member_ip(cluster, LEADER), "kept")
    expected["topics"] += 7  # the system topics

    backup_id = create_backup(cluster, **UNFROZEN_SNAPSHOTS)["id"]
    listed = read_verified_manifest(cluster, backup_id)["content"]["records"]
    assert {kind: listed[kind][0] for kind in expected} == expected
    drill = cluster.play("drill", pc_backup_id=backup_id)
    assert drill.exit_code == 0, drill.output
