# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Members that raft's numbers call whole and that are not, proven from what each member itself holds."""

from __future__ import annotations

import typing as t

from tests.integration.support.eventually import until
from tests.integration.support.members import faults
from tests.integration.support.playbooks.call_health import codes

from .flood import Flood
from .members import STEPS, Real

MANY = 2500  # values; a member that misses more than 1,000 is filled by a snapshot
CAUGHT_UP = 60  # seconds


def followers(cluster: Real) -> list[int]:
    """Who leads no group, the highest ordinal first."""
    leading = set(cluster.leaders().values())
    return [o for o in sorted(cluster.ordinals, reverse=True) if o not in leading]


def caught_up(cluster: Real, seconds: float = CAUGHT_UP) -> None:
    """Every member has applied the same entries of every group, as it says."""

    def applied() -> list[dict[str, int]]:
        try:
            return [cluster.applied(o) for o in cluster.ordinals]
        except OSError:  # one does not listen yet
            return []

    until(applied, lambda found: found and all(each == found[0] for each in found), seconds)


def lacks(cluster: Real, flood: Flood) -> dict[int, int]:
    """Ordinal -> how many of the acknowledged values it does not hold, though it has caught up; whoever has
    all of them is left out.
    """
    caught_up(cluster)
    wanted = set(flood.acknowledged)
    found = {o: len(wanted - set(cluster.values(o, flood.name))) for o in cluster.ordinals}
    return {ordinal: missing for ordinal, missing in found.items() if missing}


def says(found: t.Mapping[str, t.Any]) -> str:
    """What ``pc_health`` makes of a cluster, in one line."""
    return (
        f"healthy: {found['healthy']}; reasons {sorted({r['code'] for r in found['reasons']})}; concerns"
        f" {[c['code'] for c in found['concerns']]}"
    )


class Hollow(t.NamedTuple):
    """A follower that lacks ``missing`` of what was acknowledged."""

    ordinal: int
    missing: int
    flood: Flood


def frozen(members: Real, ordinal: int, keys: str) -> Hollow:
    """Stop a follower's process while many values are written under keys that begin so."""
    with Flood(members, keys) as flood, faults.stopped(members, ordinal):
        flood.reaches(MANY)
    # A hollow member starts again only once it has made a snapshot of its own, as after each 100 entries.
    with Flood(members, "more") as more:
        more.reaches(300)
    found = lacks(members, flood)
    assert set(found) == {ordinal}, (
        f"the frozen member {ordinal} is not hollow: {found} missing after {flood.seconds:.1f} s"
    )
    return Hollow(ordinal, found[ordinal], flood)


def mended(cluster: Real) -> None:
    """Back when all are whole. A member of 0.4 may hang for a while after its leader's restart, whoever has
    caused that, and fall out of the log: this does what ``status`` says then.
    """
    until(cluster.look, lambda said: said["healthy"] or codes(said) == {"content_missing"}, 150)
    for ordinal in {r["member"] for r in cluster.look()["reasons"] if r["code"] == "content_missing"}:
        cluster.passes("replace_member", quick=False, pc_ordinal=ordinal, pc_pause_writes=60, **STEPS)
    cluster.whole()
