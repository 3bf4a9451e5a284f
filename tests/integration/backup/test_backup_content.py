# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A member is missing records, although its raft state equals that of the others.

Its copy fails the backup, which then stores every volume. An unverified backup of it is not restored.
"""

from __future__ import annotations

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.restore.verify import (
    CONTENT_NOT_RECORDED_MESSAGE,
)

from tests.integration.support.cluster import Cluster, Object, wait_healthy
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.faults import suspend_until_log_is_purged
from tests.integration.support.members.raw_grpc import MemberConnection, get_key, list_values
from tests.integration.support.playbooks.backup_runs import (
    change_manifest,
    create_backup,
    expect_backup_failure,
    read_verified_manifest,
)
from tests.integration.support.playbooks.health_cases import find_roles, read_member_ip
from tests.integration.support.playbooks.restore_runs import read_bound_pv_names, read_journal, run_restore
from tests.integration.support.playbooks.upgrade_runs import deploy_cluster
from tests.support.messages import mentions

# The server sends empty raft snapshots. The profile does not expect that, so the members are not compared.
EMPTY_SNAPSHOTS: Object = {
    "REFERENCE_SNAPSHOTS": "empty",
    "REFERENCE_SNAPSHOT_EVERY": "50",
    "REFERENCE_LOG_KEPT": "50",
}
VALUE_COUNT = 400  # a member that lags by more than 50 entries installs a snapshot


def write_values(address: str, prefix: str) -> None:
    """Write ``VALUE_COUNT`` values to the leader, and wait for each acknowledgement."""
    connection = MemberConnection(address)
    for number in range(VALUE_COUNT):
        connection.put(f"{prefix}/{number}", f"{prefix} {number}")
    connection.close()


def make_follower_miss_records(cluster: Cluster) -> tuple[int, int]:
    """Return a follower that is missing values although raft shows no lag, and a follower that has them."""
    roles = find_roles(wait_healthy(cluster))
    incomplete, complete = roles[1], roles[2]
    with suspend_until_log_is_purged(cluster, incomplete, roles[0]):
        write_values(read_member_ip(cluster, roles[0]), "missed")
    address = read_member_ip(cluster, incomplete)
    leader = find_roles(wait_healthy(cluster))[0]
    # A member can restart only after it has built a snapshot of its own.
    write_values(read_member_ip(cluster, leader), "had")
    wait_until(
        lambda: get_key(address, f"had/{VALUE_COUNT - 1}") != "", message="the follower does not catch up"
    )
    assert (
        get_key(address, "missed/100") == ""
        and get_key(read_member_ip(cluster, complete), "missed/100") == "missed 100"
    )
    return incomplete, complete


@pytest.mark.long
def test_copy_of_a_member_with_missing_records_fails_both_backup_and_restore(cluster: Cluster) -> None:
    deploy_cluster(cluster, pc_env=EMPTY_SNAPSHOTS)
    incomplete, complete = make_follower_miss_records(cluster)
    # A few writes may have waited in the member's socket and still arrived.
    missing_count = VALUE_COUNT - len(list_values(read_member_ip(cluster, incomplete), "missed/"))
    backup_failure = expect_backup_failure(cluster, pc_ordinal=incomplete)
    assert backup_failure["reason"] == "content_missing" and mentions(
        backup_failure["msg"], f"member {incomplete}"
    ), backup_failure
    differed = read_verified_manifest(cluster, backup_failure["id"])
    assert len(differed["others"]) == 2 and differed["layout"]["copy_of"][str(incomplete)] != incomplete
    cluster.play_successfully("drill", pc_backup_id=differed["id"])

    complete_id = create_backup(cluster, pc_ordinal=complete)["id"]
    content = read_verified_manifest(cluster, complete_id)["content"]
    assert content["records"]["m"][0] == VALUE_COUNT and content["unapplied"] == 0

    unverified_id = create_backup(cluster, pc_ordinal=incomplete, pc_backup_verify=False)["id"]
    plan = run_restore(cluster, unverified_id, "--check", confirm=False)
    assert plan.output.count(CONTENT_NOT_RECORDED_MESSAGE) == 1, plan.output

    before = read_bound_pv_names(cluster)
    change_manifest(cluster, unverified_id, content=content)
    failure = run_restore(cluster, unverified_id, pc_on_failure="rollback").failure()
    assert failure["reason"] == "content_lost" and mentions(failure["msg"], missing_count), failure
    assert read_journal(cluster)["ended"] == "rolled_back" and read_bound_pv_names(cluster) == before
    wait_healthy(cluster)

    restored = run_restore(cluster, complete_id)
    assert restored.exit_code == 0, restored.output
    assert get_key(read_member_ip(cluster, incomplete), "missed/100") == "missed 100", (
        "every member has the records of the complete member"
    )
