# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A member that lacks records is never healthy, though raft says of it what it says of the others; a copy of
a whole member's volume heals it.
"""

from __future__ import annotations

import typing as t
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
from tests.integration.support.playbooks.call_health import probe_health, reason_codes_with_members
from tests.integration.support.playbooks.health_cases import read_member_ip
from tests.integration.support.playbooks.replace_runs import find_member_pvc, run_replace
from tests.integration.support.playbooks.upgrade_runs import read_pod_uid, run_upgrade

MANY = 1300  # values; whoever is more than 1,000 entries behind is filled by a snapshot
WRITERS = 8
LABEL = "placement-center.robustmq.io/seed"
NEXT = "ghcr.io/robustmq/robustmq:v0.4.12"
# On a busy machine a frozen follower outlasts the usual election timeout, and then takes over idle groups.
NO_ELECTIONS: Object = {"REFERENCE_ELECTION_MIN_MS": "300000", "REFERENCE_ELECTION_MAX_MS": "400000"}
QUICK_ELECTIONS: Object = {
    "REFERENCE_HEARTBEAT_MS": "250",
    "REFERENCE_ELECTION_MIN_MS": "1000",
    "REFERENCE_ELECTION_MAX_MS": "2000",
}


def flood(address: str) -> None:
    """Write so many values, and have each acknowledged."""

    def write(writer: int) -> None:
        line = MemberConnection(address)
        for number in range(writer, MANY, WRITERS):
            line.put(f"flood/{number}", str(number))
        line.close()

    with ThreadPoolExecutor(max_workers=WRITERS) as pool:
        list(pool.map(write, range(WRITERS)))


def frozen(cluster: Cluster, first: Object) -> tuple[int, int]:
    """A follower that stood still while all that was written, and who leads."""
    leader = t.cast(int, led_by(first))
    follower = max(o for o in first["restart_safe"] if o != leader)
    with suspend_until_log_is_purged(cluster, follower, leader, ["metadata_0"]):
        flood(read_member_ip(cluster, leader))
    return follower, leader


def led_by(found: Object) -> int | None:
    """Who leads the group with the clients' keys."""
    return next((g["leader"] for g in found["groups"] if g["name"] == "metadata_0"), None)


@pytest.mark.core
def test_a_member_that_was_filled_by_an_empty_snapshot_is_told_and_healed(
    cluster: Cluster, operator: t.Callable[..., Operator]
) -> None:
    kubeconfig = operator("observe", "replace_member").kubeconfig
    profile, image, _groups = GENERATIONS[-1]
    run = cluster.play("deploy", pc_profile=profile, pc_image=image, pc_env=NO_ELECTIONS, pc_log_hold=False)
    assert run.exit_code == 0, run.output

    def ask(**options: t.Any) -> Object:
        return probe_health(cluster.namespace, profile=profile, request_timeout=5, **options)

    first = wait_until(ask, lambda found: bool(found["healthy"]))
    assert {m["content"] for m in first["members"]} == {None}, (
        "a log that reaches back to its beginning is whole"
    )
    incomplete, leader = frozen(cluster, first)

    def whole_to_raft(found: Object) -> bool:
        members = {m["ordinal"]: m for m in found["members"]}
        return ("content_missing", incomplete) in reason_codes_with_members(found) and (
            members[incomplete]["lags"] == members[leader]["lags"]
        )

    found = wait_until(ask, whole_to_raft)

    members = {m["ordinal"]: m for m in found["members"]}
    assert members[incomplete]["content"]["missing"] > 100 and members[leader]["content"]["missing"] == 0
    assert found["restart_safe"] == [incomplete], "nobody else may go while it is all that is left beside one"
    assert "content_missing" not in {code for code, _member in reason_codes_with_members(ask(content="off"))}

    lost = find_member_pvc(cluster, incomplete)["spec"]["volumeName"]
    cluster.env["K8S_AUTH_KUBECONFIG"] = kubeconfig
    with Writer(cluster, pause=0.1) as writer:  # at the default rate, the copy would need a write pause
        healed = run_replace(cluster, incomplete, **UNFROZEN_SNAPSHOTS)
    cluster.env.clear()
    assert healed.exit_code == 0, healed.output
    result = healed.last_result("pc_replace_member")
    assert [step["step"] for step in result["plan"]][-3:] == ["copy", "release", "start"]
    assert [kept["volume"] for kept in result["kept"]] == [lost]

    whole = wait_until(lambda: ask(content="full"), lambda found: bool(found["healthy"]))
    assert [m["content"]["missing"] for m in whole["members"]] == [0, 0, 0]
    assert writer.acknowledged and writer.find_lost_writes() == []
    left = kubectl("get", "pvc,pod,volumesnapshot", "-n", cluster.namespace, "-l", LABEL, "-o", "name")
    assert left == "", "nothing of the copy's making is left"
    assert run_replace(cluster, incomplete).changed == 0, "a second run finds nothing to do"


@pytest.mark.long
def test_one_that_leads_without_them_is_the_odd_one_and_healed(cluster: Cluster) -> None:
    """No side is right by its rank, and what only the others have is not lost by it."""
    cluster.profile, image, _groups = GENERATIONS[-1]
    cluster.ordinals = (1, 2, 3)
    run = cluster.play(
        "deploy", pc_profile=cluster.profile, pc_image=image, pc_env=QUICK_ELECTIONS, pc_log_hold=False
    )
    assert run.exit_code == 0, run.output

    def ask(**options: t.Any) -> Object:
        return probe_health(cluster.namespace, profile=cluster.profile, request_timeout=5, **options)

    incomplete, _leader = frozen(cluster, wait_until(ask, lambda found: bool(found["healthy"])))
    wait_until(ask, lambda found: ("content_missing", incomplete) in reason_codes_with_members(found))
    make_leader(cluster, incomplete)
    wait_until(ask, lambda found: led_by(found) == incomplete and all(m["content"] for m in found["members"]))
    other = min(set(cluster.ordinals) - {incomplete})

    told = wait_until(ask, lambda found: ("content_missing", incomplete) in reason_codes_with_members(found))
    lacks = {m["ordinal"]: m["content"]["missing"] for m in told["members"]}
    assert led_by(told) == incomplete and lacks.pop(incomplete) > 100 and set(lacks.values()) == {0}

    pods = [read_pod_uid(cluster, o) for o in cluster.ordinals]
    given_up = {"pc_discard": f"{NAME}-{other}", "pc_seed_from": incomplete}
    for failure in (
        expect_backup_failure(cluster, pc_ordinal=incomplete),
        run_replace(cluster, other, **given_up).failure(),
        run_upgrade(cluster, pc_image=NEXT).failure(),
    ):
        assert failure["reason"] in ("content_missing", "filled_by_snapshot"), failure
    assert [read_pod_uid(cluster, o) for o in cluster.ordinals] == pods, "nobody went"

    healed = run_replace(cluster, incomplete, **UNFROZEN_SNAPSHOTS)
    assert healed.exit_code == 0, healed.output
    whole = wait_until(lambda: ask(content="full"), lambda found: bool(found["healthy"]))
    assert [m["content"]["missing"] for m in whole["members"]] == [0, 0, 0]
    assert get_key(read_member_ip(cluster, incomplete), f"flood/{MANY - 1}") == str(MANY - 1)
