# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A member lacks records, and raft says of it what it says of the others: its copy is no backup, and one that
was made all the same is restored to nobody.
"""

from __future__ import annotations

import json
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.restore.verify import (
    CONTENT_NOT_RECORDED_MESSAGE,
)

from tests.integration.support.cluster import NAME, Cluster, Object, kubectl, wait_healthy
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.faults import suspend_until_log_is_purged
from tests.integration.support.members.raw_grpc import MemberConnection, get_key, list_values
from tests.integration.support.playbooks.backup_runs import (
    compute_signature,
    create_backup,
    expect_backup_failure,
    read_verified_manifest,
)
from tests.integration.support.playbooks.health_cases import find_roles, read_member_ip
from tests.integration.support.playbooks.restore_runs import read_bound_pv_names, read_journal, run_restore
from tests.integration.support.playbooks.upgrade_runs import deploy_cluster
from tests.messages import mentions

# Its snapshots bring nothing, which the profile does not know: so nobody compares the members.
UNKNOWN: Object = {
    "REFERENCE_SNAPSHOTS": "empty",
    "REFERENCE_SNAPSHOT_EVERY": "50",
    "REFERENCE_LOG_KEPT": "50",
}
MANY = 400  # values; whoever is more than 50 entries behind is filled by a snapshot


def write(address: str, word: str) -> None:
    """So many values, each acknowledged by the leader."""
    line = MemberConnection(address)
    for number in range(MANY):
        line.put(f"{word}/{number}", f"{word} {number}")
    line.close()


def make_follower_miss_records(cluster: Cluster) -> tuple[int, int]:
    """A follower that lacks values, though raft calls it whole; and one that has them."""
    found = find_roles(wait_healthy(cluster))
    missed, other = found[1], found[2]
    with suspend_until_log_is_purged(cluster, missed, found[0]):
        write(read_member_ip(cluster, found[0]), "missed")
    address = read_member_ip(cluster, missed)
    leader = find_roles(wait_healthy(cluster))[0]
    write(
        read_member_ip(cluster, leader), "had"
    )  # a member starts again only once it has made a snapshot of its own
    wait_until(lambda: get_key(address, f"had/{MANY - 1}") != "", message="it follows again")
    assert (
        get_key(address, "missed/100") == ""
        and get_key(read_member_ip(cluster, other), "missed/100") == "missed 100"
    )
    return missed, other


def with_content(cluster: Cluster, backup: str, content: t.Any) -> None:
    """The manifest of a backup, signed anew with the records of another."""
    text = json.dumps(
        {**read_verified_manifest(cluster, backup), "content": content}, sort_keys=True, separators=(",", ":")
    )
    data = {"manifest.json": text, "seal.json": json.dumps(compute_signature(cluster, text))}
    name = f"{NAME}-b-{backup}"
    kubectl("patch", "configmap", name, "-n", cluster.namespace, "-p", json.dumps({"data": data}))


@pytest.mark.long
def test_a_copy_of_a_member_that_lacks_records_is_no_backup_and_is_not_restored(cluster: Cluster) -> None:
    deploy_cluster(cluster, pc_env=UNKNOWN)
    missed, other = make_follower_miss_records(cluster)
    lacks = MANY - len(
        list_values(read_member_ip(cluster, missed), "missed/")
    )  # a few may have waited in its socket
    why = expect_backup_failure(cluster, pc_ordinal=missed)
    assert why["reason"] == "content_missing" and mentions(why["msg"], f"member {missed}"), why

    whole = create_backup(cluster, pc_ordinal=other)["id"]
    content = read_verified_manifest(cluster, whole)["content"]
    assert content["records"]["m"][0] == MANY and content["unapplied"] == 0

    unproven = create_backup(cluster, pc_ordinal=missed, pc_backup_verify=False)["id"]
    plan = run_restore(cluster, unproven, "--check", confirm=False)
    assert plan.output.count(CONTENT_NOT_RECORDED_MESSAGE) == 1, plan.output

    before = read_bound_pv_names(cluster)
    with_content(cluster, unproven, content)
    failure = run_restore(cluster, unproven, pc_on_failure="rollback").failure()
    assert failure["reason"] == "content_lost" and mentions(failure["msg"], lacks), failure
    assert read_journal(cluster)["ended"] == "rolled_back" and read_bound_pv_names(cluster) == before
    wait_healthy(cluster)

    restored = run_restore(cluster, whole)
    assert restored.exit_code == 0, restored.output
    assert get_key(read_member_ip(cluster, missed), "missed/100") == "missed 100", (
        "every member has what the whole one had"
    )
