# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Table-driven health tests: each case injects a fault and checks what ``pc_health`` reports."""

from __future__ import annotations

import contextlib
import time
import typing as t
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass

from tests.integration.support import eventually
from tests.integration.support.cluster import NAME, QUICK_VARIABLES, Cluster, Object
from tests.integration.support.members.raw_grpc import put_key
from tests.integration.support.playbooks.call_health import get_reason_codes_with_members, probe_health
from tests.integration.support.playbooks.upgrade_runs import wait_for_condition

Finding = tuple[str, int | None]

# With these probes, pods stay Ready during every fault. Each finding therefore comes from pc_health's own
# checks and not from Kubernetes.
TOLERANT_PROBES = {
    **QUICK_VARIABLES["pc_probes"],
    "readiness": {"initialDelaySeconds": 1, "periodSeconds": 1, "failureThreshold": 600},
}
# Codes that appear briefly while a raft group loses or elects a leader. A check sees them only by chance.
ELECTION_CODES: frozenset[str] = frozenset({"no_leader", "leaders_differ", "term_behind", "quorum_stale"})


class Roles(t.NamedTuple):
    """The ordinals of the leader and the two followers at the start of a case."""

    leader: int
    follower: int
    other: int


@dataclass(frozen=True)
class HealthCase:
    """One injected fault and the health result that it must cause.

    The result must contain every (code, member) pair in ``expected``. Any other code must be in
    ``allowed_codes``.
    """

    name: str
    fault: Callable[[Cluster, Roles], contextlib.AbstractContextManager[object]]
    expected: Callable[[Roles], set[Finding]]
    allowed_codes: frozenset[str] = frozenset()
    # The only members that the health result may list as safe to restart.
    restart_safe: Callable[[Roles], set[int]] = lambda roles: {roles.follower}
    writes_possible: bool | None = None  # whether a client's write is acknowledged; None skips the check
    detection_seconds: float = 12.0  # how long the members or the kubelet may take to notice the fault
    options: Mapping[str, t.Any] | None = None


def poll_until_healthy(cluster: Cluster, seconds: float = 60, **options: t.Any) -> Object:
    """Run health checks in the test process until one passes, and return its result."""
    return eventually.wait_until(
        lambda: probe_health(cluster.namespace, profile=cluster.profile, **options),
        lambda health: health["healthy"],
        seconds,
        pause=0.3,
    )


def read_member_ip(cluster: Cluster, ordinal: int) -> str:
    """Return the IP address of a member's pod."""
    return str(cluster.get("pod", f"{NAME}-{ordinal}")["status"]["podIP"])


def find_roles(health: Object) -> Roles:
    """Return the leader of the first raft group and its two followers, from a health result."""
    leader = health["groups"][0]["leader"]
    return Roles(
        leader, *sorted({member["ordinal"] for member in health["members"]} - {leader}, reverse=True)
    )


def try_to_write(cluster: Cluster, key: str, value: str = "x") -> bool:
    """Try a write on each member in turn, and return whether any member acknowledged it."""
    for ordinal in cluster.ordinals:
        with contextlib.suppress(OSError):
            put_key(read_member_ip(cluster, ordinal), key, value, service=cluster.service)
            return True
    return False


def run_health_case(cluster: Cluster, case: HealthCase) -> str:
    """Inject the fault, wait for the expected health result, and check that a second result agrees.

    :returns: a description of the mismatch, or an empty string if the case passes.
    """
    roles = find_roles(poll_until_healthy(cluster, min_free_percent=0))
    expected = case.expected(roles)
    start = time.monotonic()
    with case.fault(cluster, roles):
        options = {"min_free_percent": 0, "profile": cluster.profile, **(case.options or {})}
        while True:
            health = probe_health(cluster.namespace, **options)
            reported = get_reason_codes_with_members(health)
            if expected <= reported and {code for code, member in reported - expected} <= case.allowed_codes:
                break
            if time.monotonic() - start > case.detection_seconds:
                details = "\n  ".join(
                    f"{reason['code']} of {reason['member']}: {reason['message']}"
                    for reason in health["reasons"]
                )
                return (
                    f"{case.name}: expected {expected}, also allowed {set(case.allowed_codes)},"
                    f" got\n  {details}"
                )
            time.sleep(0.2)
        print(
            f"{case.name}: {sorted(code for code, member in reported)}"
            f" after {time.monotonic() - start:.1f} s",
            flush=True,
        )
        if mismatch := _check_restart_and_write_flags(cluster, case, roles, health):
            return f"{case.name}: {mismatch}"
        recheck = probe_health(cluster.namespace, **options)
        if recheck["healthy"] or not expected <= get_reason_codes_with_members(recheck):
            return f"{case.name}: the second health check differs: {get_reason_codes_with_members(recheck)}"
    return ""


def _check_restart_and_write_flags(cluster: Cluster, case: HealthCase, roles: Roles, health: Object) -> str:
    """Check ``restart_safe`` and ``writes_possible`` against the case and a real write.

    :returns: a description of the mismatch, or an empty string if there is none.
    """
    if not set(health["restart_safe"]) <= case.restart_safe(roles):
        return f"reports members {health['restart_safe']} as safe to restart"
    if case.writes_possible is None:
        return ""
    if health["writes_possible"] is not case.writes_possible:
        return f"reports writes_possible={health['writes_possible']}"
    is_acknowledged = try_to_write(cluster, "row")
    return (
        ""
        if is_acknowledged is case.writes_possible
        else f"a write was {'accepted' if is_acknowledged else 'rejected'}"
    )


def assert_health_cases(cluster: Cluster, cases: Sequence[HealthCase]) -> None:
    """Run the cases in turn on one cluster, which recovers in between. Fail with all mismatches."""
    mismatches = []
    for case in cases:
        if mismatch := run_health_case(cluster, case):
            print(mismatch, flush=True)
            mismatches.append(mismatch)
    poll_until_healthy(cluster, min_free_percent=0)
    assert not mismatches, "\n".join(mismatches)


def read_member_ips(cluster: Cluster) -> list[str]:
    """Return the IP addresses of members 0 to 2."""
    return [read_member_ip(cluster, ordinal) for ordinal in range(3)]


def write_key(cluster: Cluster, key: str, value: str) -> None:
    """Write a key, and retry until the current leader acknowledges it."""
    wait_for_condition(lambda: try_to_write(cluster, key, value), "a member acknowledges a write")
