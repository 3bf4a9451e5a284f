# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Members that raft's numbers call whole and that are not, proven from what each member itself holds."""

from __future__ import annotations

import typing as t

from tests.integration.support.eventually import wait_until
from tests.integration.support.members import faults
from tests.integration.support.playbooks.call_health import reason_codes

from .flood import WriteFlood
from .members import STEP_TIMEOUTS, RealCluster

WRITES_TO_FORCE_SNAPSHOT = 2500  # values; a member that misses more than 1,000 is filled by a snapshot
CATCH_UP_SECONDS = 60  # seconds


def list_followers(cluster: RealCluster) -> list[int]:
    """Who leads no group, the highest ordinal first."""
    leading = set(cluster.wait_for_leaders().values())
    return [o for o in sorted(cluster.ordinals, reverse=True) if o not in leading]


def wait_for_catch_up(cluster: RealCluster, seconds: float = CATCH_UP_SECONDS) -> None:
    """Every member has applied the same entries of every group, as it says."""

    def applied() -> list[dict[str, int]]:
        try:
            return [cluster.read_applied_indexes(o) for o in cluster.ordinals]
        except OSError:  # one does not listen yet
            return []

    wait_until(applied, lambda found: found and all(each == found[0] for each in found), seconds)


def count_missing_values(cluster: RealCluster, flood: WriteFlood) -> dict[int, int]:
    """Ordinal -> how many of the acknowledged values it does not hold, though it has caught up; whoever has
    all of them is left out.
    """
    wait_for_catch_up(cluster)
    wanted = set(flood.acknowledged)
    found = {o: len(wanted - set(cluster.list_values(o, flood.name))) for o in cluster.ordinals}
    return {ordinal: missing for ordinal, missing in found.items() if missing}


def format_health(found: t.Mapping[str, t.Any]) -> str:
    """What ``pc_health`` makes of a cluster, in one line."""
    return (
        f"healthy: {found['healthy']}; reasons {sorted({r['code'] for r in found['reasons']})}; concerns"
        f" {[c['code'] for c in found['concerns']]}"
    )


class IncompleteMember(t.NamedTuple):
    """A follower that lacks ``missing`` of what was acknowledged."""

    ordinal: int
    missing: int
    flood: WriteFlood


def make_follower_miss_records(members: RealCluster, ordinal: int, keys: str) -> IncompleteMember:
    """Stop a follower's process while many values are written under keys that begin so."""
    with WriteFlood(members, keys) as flood, faults.suspend_members(members, ordinal):
        flood.wait_for_count(WRITES_TO_FORCE_SNAPSHOT)
    # A hollow member starts again only once it has made a snapshot of its own, as after each 100 entries.
    with WriteFlood(members, "more") as more:
        more.wait_for_count(300)
    found = count_missing_values(members, flood)
    assert set(found) == {ordinal}, (
        f"the frozen member {ordinal} is not hollow: {found} missing after {flood.seconds:.1f} s"
    )
    return IncompleteMember(ordinal, found[ordinal], flood)


def repair_incomplete_members(cluster: RealCluster) -> None:
    """Back when all are whole. A member of 0.4 may hang for a while after its leader's restart, whoever has
    caused that, and fall out of the log: this does what ``status`` says then.
    """
    wait_until(
        cluster.probe_health, lambda said: said["healthy"] or reason_codes(said) == {"content_missing"}, 150
    )
    for ordinal in {r["member"] for r in cluster.probe_health()["reasons"] if r["code"] == "content_missing"}:
        cluster.play_successfully(
            "replace_member", quick=False, pc_ordinal=ordinal, pc_pause_writes=60, **STEP_TIMEOUTS
        )
    cluster.wait_until_healthy()
