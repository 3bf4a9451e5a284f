# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A member with missing records is never healthy, although its raft state equals that of the others.

A copy of a complete member's volume repairs it.
"""

from __future__ import annotations

import typing as t
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

import pytest

from tests.integration.support.access.operator_account import Operator
from tests.integration.support.cluster import GENERATIONS, NAME, Cluster, Object, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.members.elections import make_leader
from tests.integration.support.members.faults import suspend_until_log_is_purged
from tests.integration.support.members.raw_grpc import MemberConnection, get_key
from tests.integration.support.playbooks.backup_runs import UNFROZEN_SNAPSHOTS, expect_backup_failure
from tests.integration.support.playbooks.call_health import get_reason_codes_with_members, probe_health
from tests.integration.support.playbooks.health_cases import read_member_ip
from tests.integration.support.playbooks.replace_runs import find_member_pvc, run_replace
from tests.integration.support.playbooks.upgrade_runs import read_pod_uid, run_upgrade

VALUE_COUNT = 1300  # a member that lags by more than 1,000 entries installs a snapshot
WRITER_COUNT = 8
SEED_LABEL = "placement-center.robustmq.io/seed"
NEXT_IMAGE = "ghcr.io/robustmq/robustmq:v0.4.12"
# On a busy machine a frozen follower outlasts the usual election timeout, and then takes over idle groups.
NO_ELECTIONS: Object = {"REFERENCE_ELECTION_MIN_MS": "300000", "REFERENCE_ELECTION_MAX_MS": "400000"}
QUICK_ELECTIONS: Object = {
    "REFERENCE_HEARTBEAT_MS": "250",
    "REFERENCE_ELECTION_MIN_MS": "1000",
    "REFERENCE_ELECTION_MAX_MS": "2000",
}


def write_many_values(address: str) -> None:
    """Write ``VALUE_COUNT`` values, and wait for each acknowledgement."""

    def write(writer: int) -> None:
        connection = MemberConnection(address)
        for number in range(writer, VALUE_COUNT, WRITER_COUNT):
            connection.put(f"flood/{number}", str(number))
        connection.close()

    with ThreadPoolExecutor(max_workers=WRITER_COUNT) as pool:
        list(pool.map(write, range(WRITER_COUNT)))


def make_follower_miss_records(cluster: Cluster, initial_health: Object) -> tuple[int, int]:
    """Suspend a follower while many values are written. Return its ordinal and the leader's."""
    leader = t.cast(int, find_leader(initial_health))
    follower = max(o for o in initial_health["restart_safe"] if o != leader)
    with suspend_until_log_is_purged(cluster, follower, leader, ["metadata_0"]):
        write_many_values(read_member_ip(cluster, leader))
    return follower, leader


def find_leader(health: Object) -> int | None:
    """Return the leader of the raft group with the clients' keys, or None if there is no leader."""
    return next((g["leader"] for g in health["groups"] if g["name"] == "metadata_0"), None)


@pytest.mark.core
def test_member_with_records_missing_after_a_snapshot_install_is_reported_and_repaired(
    cluster: Cluster, operator: Callable[..., Operator]
) -> None:
    kubeconfig = operator("operator").kubeconfig
    profile, image, _groups = GENERATIONS[-1]
    run = cluster.play("deploy", pc_profile=profile, pc_image=image, pc_env=NO_ELECTIONS, pc_log_hold=False)
    assert run.exit_code == 0, run.output

    def probe(**options: t.Any) -> Object:
        return probe_health(cluster.namespace, profile=profile, request_timeout=5, **options)

    initial_health = wait_until(probe, lambda health: bool(health["healthy"]))
    assert {m["content"] for m in initial_health["members"]} == {None}, (
        "no records are compared while the raft log is unpurged"
    )
    incomplete, leader = make_follower_miss_records(cluster, initial_health)

    def is_incomplete_without_lag(health: Object) -> bool:
        members = {m["ordinal"]: m for m in health["members"]}
        return ("content_missing", incomplete) in get_reason_codes_with_members(health) and (
            members[incomplete]["lags"] == members[leader]["lags"]
        )

    health = wait_until(probe, is_incomplete_without_lag)

    members = {m["ordinal"]: m for m in health["members"]}
    assert members[incomplete]["content"]["missing"] > 100 and members[leader]["content"]["missing"] == 0
    assert health["restart_safe"] == [incomplete], "both complete members must keep running"
    assert "content_missing" not in {
        code for code, _member in get_reason_codes_with_members(probe(content="off"))
    }

    old_pv = find_member_pvc(cluster, incomplete)["spec"]["volumeName"]
    cluster.env["K8S_AUTH_KUBECONFIG"] = kubeconfig
    with Writer(cluster, pause=0.1) as writer:  # at the default rate, the copy would be rejected
        replacement = run_replace(cluster, incomplete, **UNFROZEN_SNAPSHOTS)
    cluster.env.clear()
    assert replacement.exit_code == 0, replacement.output
    result = replacement.last_result("pc_replace_member")
    assert [step["step"] for step in result["plan"]][-3:] == ["copy", "release", "start"]
    assert [kept["volume"] for kept in result["kept"]] == [old_pv]

    final_health = wait_until(lambda: probe(content="full"), lambda health: bool(health["healthy"]))
    assert [m["content"]["missing"] for m in final_health["members"]] == [0, 0, 0]
    assert writer.acknowledged and writer.find_lost_writes() == []
    leftovers = kubectl(
        "get", "pvc,pod,volumesnapshot", "-n", cluster.namespace, "-l", SEED_LABEL, "-o", "name"
    )
    assert leftovers == "", "the copy's temporary objects are deleted"
    assert run_replace(cluster, incomplete).changed == 0, "a second run finds nothing to do"


@pytest.mark.long
def test_leader_with_missing_records_is_reported_blocks_operations_and_is_repaired(cluster: Cluster) -> None:
    """Being the leader does not make a member's records right, and the other members' records are kept."""
    cluster.profile, image, _groups = GENERATIONS[-1]
    cluster.ordinals = (1, 2, 3)
    run = cluster.play(
        "deploy", pc_profile=cluster.profile, pc_image=image, pc_env=QUICK_ELECTIONS, pc_log_hold=False
    )
    assert run.exit_code == 0, run.output

    def probe(**options: t.Any) -> Object:
        return probe_health(cluster.namespace, profile=cluster.profile, request_timeout=5, **options)

    incomplete, _leader = make_follower_miss_records(
        cluster, wait_until(probe, lambda health: bool(health["healthy"]))
    )
    wait_until(probe, lambda health: ("content_missing", incomplete) in get_reason_codes_with_members(health))
    make_leader(cluster, incomplete)
    wait_until(
        probe,
        lambda health: find_leader(health) == incomplete and all(m["content"] for m in health["members"]),
    )
    other = min(set(cluster.ordinals) - {incomplete})

    report = wait_until(
        probe, lambda health: ("content_missing", incomplete) in get_reason_codes_with_members(health)
    )
    missing_by_member = {m["ordinal"]: m["content"]["missing"] for m in report["members"]}
    assert (
        find_leader(report) == incomplete
        and missing_by_member.pop(incomplete) > 100
        and set(missing_by_member.values()) == {0}
    )

    pod_uids = [read_pod_uid(cluster, o) for o in cluster.ordinals]
    seed_from_incomplete = {"pc_discard": f"{NAME}-{other}", "pc_seed_from": incomplete}
    for failure in (
        expect_backup_failure(cluster, pc_ordinal=incomplete),
        run_replace(cluster, other, **seed_from_incomplete).failure(),
        run_upgrade(cluster, pc_image=NEXT_IMAGE).failure(),
    ):
        assert failure["reason"] in ("content_missing", "filled_by_snapshot"), failure
    assert [read_pod_uid(cluster, o) for o in cluster.ordinals] == pod_uids, "no member was restarted"

    replacement = run_replace(cluster, incomplete, **UNFROZEN_SNAPSHOTS)
    assert replacement.exit_code == 0, replacement.output
    final_health = wait_until(lambda: probe(content="full"), lambda health: bool(health["healthy"]))
    assert [m["content"]["missing"] for m in final_health["members"]] == [0, 0, 0]
    assert get_key(read_member_ip(cluster, incomplete), f"flood/{VALUE_COUNT - 1}") == str(VALUE_COUNT - 1)
