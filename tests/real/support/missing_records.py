# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create and detect members that are missing records although their raft indexes are up to date."""

from __future__ import annotations

import typing as t
from collections.abc import Mapping

from tests.integration.support.eventually import wait_until
from tests.integration.support.members import faults
from tests.integration.support.playbooks.call_health import get_reason_codes

from .flood import WriteFlood
from .members import STEP_TIMEOUTS, RealCluster

WRITES_TO_FORCE_SNAPSHOT = 2500  # a member that is more than 1,000 entries behind receives a snapshot
CATCH_UP_SECONDS = 60


def list_followers(cluster: RealCluster) -> list[int]:
    """Return the members that lead no raft group, highest ordinal first."""
    leaders = set(cluster.wait_for_leaders().values())
    return [ordinal for ordinal in sorted(cluster.ordinals, reverse=True) if ordinal not in leaders]


def wait_for_catch_up(cluster: RealCluster, seconds: float = CATCH_UP_SECONDS) -> None:
    """Wait until all members report the same applied index in every raft group."""

    def read_all_indexes() -> list[dict[str, int]]:
        try:
            return [cluster.read_applied_indexes(ordinal) for ordinal in cluster.ordinals]
        except OSError:  # a member is not listening yet
            return []

    wait_until(
        read_all_indexes,
        lambda indexes: indexes and all(member_indexes == indexes[0] for member_indexes in indexes),
        seconds,
    )


def count_missing_values(cluster: RealCluster, flood: WriteFlood) -> dict[int, int]:
    """Wait until all members have caught up, and return how many acknowledged values each is missing.

    The result is keyed by ordinal. It omits the members that have all values.
    """
    wait_for_catch_up(cluster)
    expected = set(flood.acknowledged)
    counts = {
        member: len(expected - set(cluster.list_values(member, flood.name))) for member in cluster.ordinals
    }
    return {ordinal: missing for ordinal, missing in counts.items() if missing}


def format_health(health: Mapping[str, t.Any]) -> str:
    """Return a one-line summary of a ``pc_health`` result."""
    return (
        f"healthy: {health['healthy']};"
        f" reasons {sorted({reason['code'] for reason in health['reasons']})};"
        f" concerns {[concern['code'] for concern in health['concerns']]}"
    )


class IncompleteMember(t.NamedTuple):
    """A follower that is missing ``missing`` of the values that ``flood`` wrote."""

    ordinal: int
    missing: int
    flood: WriteFlood


def make_follower_miss_records(members: RealCluster, ordinal: int, key_prefix: str) -> IncompleteMember:
    """Suspend a follower while many keys are written, and assert that only this follower is missing some."""
    with WriteFlood(members, key_prefix) as flood, faults.suspend_members(members, ordinal):
        flood.wait_for_count(WRITES_TO_FORCE_SNAPSHOT)
    # An incomplete member can restart only after it has taken its own snapshot, as it does every 100 entries.
    with WriteFlood(members, "more") as extra_flood:
        extra_flood.wait_for_count(300)
    missing = count_missing_values(members, flood)
    assert set(missing) == {ordinal}, (
        f"expected only member {ordinal} to be missing values, but found {missing}"
        f" after {flood.seconds:.1f} s"
    )
    return IncompleteMember(ordinal, missing[ordinal], flood)


def repair_incomplete_members(cluster: RealCluster) -> None:
    """Replace any member that is missing records, and wait until the cluster is healthy.

    After any restart of its leader, a RobustMQ 0.4 member can hang until the entries that it needs have left
    the raft log. The ``status`` playbook recommends replacing the member in that case.
    """
    wait_until(
        cluster.probe_health,
        lambda health: health["healthy"] or get_reason_codes(health) == {"content_missing"},
        150,
    )
    for ordinal in {
        reason["member"]
        for reason in cluster.probe_health()["reasons"]
        if reason["code"] == "content_missing"
    }:
        cluster.play_successfully("replace_member", quick=False, pc_ordinal=ordinal, **STEP_TIMEOUTS)
    cluster.wait_until_healthy()
