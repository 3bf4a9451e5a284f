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
from tests.integration.support.eventually import until
from tests.integration.support.members.faults import stopped
from tests.integration.support.members.raw_grpc import Line, get, values
from tests.integration.support.playbooks.backup_runs import made, manifest, refused, seal
from tests.integration.support.playbooks.health_rows import host, roles
from tests.integration.support.playbooks.restore_runs import bound, journal, restore
from tests.integration.support.playbooks.upgrade_runs import deployed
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
    line = Line(address)
    for number in range(MANY):
        line.put(f"{word}/{number}", f"{word} {number}")
    line.close()


def hollow(cluster: Cluster) -> tuple[int, int]:
    """A follower that lacks values, though raft calls it whole; and one that has them."""
    found = roles(wait_healthy(cluster))
    missed, other = found[1], found[2]
    with stopped(cluster, missed):
        write(host(cluster, found[0]), "missed")
    address = host(cluster, missed)
    leader = roles(wait_healthy(cluster))[0]
    write(host(cluster, leader), "had")  # a member starts again only once it has made a snapshot of its own
    until(lambda: get(address, f"had/{MANY - 1}") != "", what="it follows again")
    assert get(address, "missed/100") == "" and get(host(cluster, other), "missed/100") == "missed 100"
    return missed, other


def with_content(cluster: Cluster, backup: str, content: t.Any) -> None:
    """The manifest of a backup, signed anew with the records of another."""
    text = json.dumps(
        {**manifest(cluster, backup), "content": content}, sort_keys=True, separators=(",", ":")
    )
    data = {"manifest.json": text, "seal.json": json.dumps(seal(cluster, text))}
    name = f"{NAME}-b-{backup}"
    kubectl("patch", "configmap", name, "-n", cluster.namespace, "-p", json.dumps({"data": data}))


@pytest.mark.long
def test_a_copy_of_a_member_that_lacks_records_is_no_backup_and_is_not_restored(cluster: Cluster) -> None:
    deployed(cluster, pc_env=UNKNOWN)
    missed, other = hollow(cluster)
    lacks = MANY - len(values(host(cluster, missed), "missed/"))  # a few may have waited in its socket
    why = refused(cluster, pc_ordinal=missed)
    assert why["reason"] == "content_missing" and mentions(why["msg"], f"member {missed}"), why

    whole = made(cluster, pc_ordinal=other)["id"]
    content = manifest(cluster, whole)["content"]
    assert content["records"]["m"][0] == MANY and content["unapplied"] == 0

    unproven = made(cluster, pc_ordinal=missed, pc_backup_verify=False)["id"]
    plan = restore(cluster, unproven, "--check", typed=False)
    assert plan.screen.count(CONTENT_NOT_RECORDED_MESSAGE) == 1, plan.screen

    before = bound(cluster)
    with_content(cluster, unproven, content)
    failure = restore(cluster, unproven, pc_on_failure="rollback").failure()
    assert failure["reason"] == "content_lost" and mentions(failure["msg"], lacks), failure
    assert journal(cluster)["ended"] == "rolled_back" and bound(cluster) == before
    wait_healthy(cluster)

    restored = restore(cluster, whole)
    assert restored.code == 0, restored.screen
    assert get(host(cluster, missed), "missed/100") == "missed 100", "every member has what the whole one had"
