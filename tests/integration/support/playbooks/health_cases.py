# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A row of the table of injected states: what is done to whom, what pc_health must say, and how that is
looked at.
"""

from __future__ import annotations

import contextlib
import time
import typing as t
from dataclasses import dataclass

from tests.integration.support import eventually
from tests.integration.support.cluster import NAME, QUICK_VARIABLES, Cluster, Object
from tests.integration.support.members.raw_grpc import put_key
from tests.integration.support.playbooks.call_health import probe_health, reason_codes_with_members
from tests.integration.support.playbooks.upgrade_runs import wait_for_condition

Finding = tuple[str, int | None]

# Kubernetes says Ready all the while: it takes notice of none of these states, so that every word is
# pc_health's own.
TOLERANT_PROBES = {
    **QUICK_VARIABLES["pc_probes"],
    "readiness": {"initialDelaySeconds": 1, "periodSeconds": 1, "failureThreshold": 600},
}
# What follows while a group chooses a leader or loses one; whether a look meets it is a matter of moments.
ELECTION_CODES: frozenset[str] = frozenset({"no_leader", "leaders_differ", "term_behind", "quorum_stale"})


class Roles(t.NamedTuple):
    """Who is who when a row begins."""

    leader: int
    follower: int
    other: int


@dataclass(frozen=True)
class HealthCase:
    """One state. ``says`` must all be found, each with its member; beyond them only codes of ``may``."""

    name: str
    fault: t.Callable[[Cluster, Roles], contextlib.AbstractContextManager[object]]
    expected: t.Callable[[Roles], set[Finding]]
    allowed_codes: frozenset[str] = frozenset()
    # No other member may be called safe to restart.
    restart_safe: t.Callable[[Roles], set[int]] = lambda r: {r.follower}
    writes_possible: bool | None = None  # whether an independent writer gets anything acknowledged
    detection_seconds: float = 12.0  # seconds until members or kubelet can know
    options: t.Mapping[str, t.Any] | None = None


def poll_until_healthy(cluster: Cluster, seconds: float = 60, **options: t.Any) -> Object:
    """The first healthy answer."""
    return eventually.wait_until(
        lambda: probe_health(cluster.namespace, profile=cluster.profile, **options),
        lambda found: found["healthy"],
        seconds,
        pause=0.3,
    )


def read_member_ip(cluster: Cluster, ordinal: int) -> str:
    """A member's address."""
    return str(cluster.get("pod", f"{NAME}-{ordinal}")["status"]["podIP"])


def find_roles(found: Object) -> Roles:
    """Who leads, and two who follow."""
    leader = found["groups"][0]["leader"]
    return Roles(leader, *sorted({row["ordinal"] for row in found["members"]} - {leader}, reverse=True))


def accepts_writes(cluster: Cluster, key: str, value: str = "x") -> bool:
    """Whether any member acknowledges a write."""
    for ordinal in cluster.ordinals:
        with contextlib.suppress(OSError):
            put_key(read_member_ip(cluster, ordinal), key, value, service=cluster.service)
            return True
    return False


def run_health_case(cluster: Cluster, row: HealthCase) -> str:
    """Make the state, look until the answer is the row's, then see that it stays; empty if all is as it must
    be.
    """
    who = find_roles(poll_until_healthy(cluster, min_free_percent=0))
    want = row.expected(who)
    start = time.monotonic()
    with row.fault(cluster, who):
        options = {"min_free_percent": 0, "profile": cluster.profile, **(row.options or {})}
        while True:
            found = probe_health(cluster.namespace, **options)
            said = reason_codes_with_members(found)
            if want <= said and {code for code, member in said - want} <= row.allowed_codes:
                break
            if time.monotonic() - start > row.detection_seconds:
                told = "\n  ".join(f"{r['code']} of {r['member']}: {r['message']}" for r in found["reasons"])
                return f"{row.name}: wanted {want} and at most {set(row.allowed_codes)} more, got\n  {told}"
            time.sleep(0.2)
        print(
            f"{row.name}: {sorted(code for code, member in said)} after {time.monotonic() - start:.1f} s",
            flush=True,
        )
        if wrong := _check_restart_and_write_flags(cluster, row, who, found):
            return f"{row.name}: {wrong}"
        again = probe_health(cluster.namespace, **options)
        if again["healthy"] or not want <= reason_codes_with_members(again):
            return f"{row.name}: did not stay: {reason_codes_with_members(again)}"
    return ""


def _check_restart_and_write_flags(cluster: Cluster, row: HealthCase, who: Roles, found: Object) -> str:
    """What else the answer promises, against the row and an independent writer."""
    if not set(found["restart_safe"]) <= row.restart_safe(who):
        return f"calls {found['restart_safe']} safe to restart"
    if row.writes_possible is None:
        return ""
    if found["writes_possible"] is not row.writes_possible:
        return f"says writes_possible={found['writes_possible']}"
    taken = accepts_writes(cluster, "row")
    return "" if taken is row.writes_possible else f"a writer was {'heard' if taken else 'refused'}"


def assert_health_cases(cluster: Cluster, rows: t.Sequence[HealthCase]) -> None:
    """Every row, one after the other on one cluster, healed in between; fails with all that differ."""
    wrong = []
    for row in rows:
        if text := run_health_case(cluster, row):
            print(text, flush=True)
            wrong.append(text)
    poll_until_healthy(cluster, min_free_percent=0)
    assert not wrong, "\n".join(wrong)


def read_member_ips(cluster: Cluster) -> list[str]:
    """The members' addresses."""
    return [read_member_ip(cluster, o) for o in range(3)]


def write_key(cluster: Cluster, key: str, value: str) -> None:
    """A write that the leader acknowledges, whoever it is."""
    wait_for_condition(lambda: accepts_writes(cluster, key, value), "somebody takes a write")
