# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rules for the operation Lease: when a run may take it, who holds it, and when it was renewed. Pure."""

from __future__ import annotations

import typing as t
from datetime import datetime

from ...base.aliases import Object
from ...base.compat import UTC

LEASE_DURATION_SECONDS = 15  # a holder that has not renewed for this long counts as dead
MAX_LEASE_DURATION_SECONDS = 60  # upper limit on the leaseDurationSeconds of another run's Lease
MAX_CLOCK_SKEW_SECONDS = 60.0  # how much the clocks of two machines may differ


class LeaseDecision(t.NamedTuple):
    """The next step for a run that wants the Lease. ``action`` is create, take, wait or refuse."""

    action: str
    wait_seconds: float = 0.0  # for "wait": the time until the Lease expires


def decide_lease_action(
    lease: Object | None,
    own_identity: str,
    now: float,
    unchanged_seconds: float = 0.0,
    was_renewed: bool = False,
    predecessor: str = "",
) -> LeaseDecision:
    """Return what a run that wants the Lease must do next.

    :param own_identity: the holder identity of that run.
    :param now: the current Unix time.
    :param unchanged_seconds: how long that run has observed the Lease without a change.
    :param was_renewed: whether the holder renewed the Lease while that run was waiting.
    :param predecessor: a holder that has kept the Lease for that run.
    """
    if lease is None:
        return LeaseDecision("create")
    if get_holder_identity(lease) in ("", own_identity, predecessor):
        return LeaseDecision("take")

    duration_seconds = min(
        float(lease.get("spec", {}).get("leaseDurationSeconds") or LEASE_DURATION_SECONDS),
        MAX_LEASE_DURATION_SECONDS,
    )
    age_seconds = get_seconds_since_renewal(lease, now)
    if unchanged_seconds >= duration_seconds or (
        age_seconds is not None and age_seconds > duration_seconds + MAX_CLOCK_SKEW_SECONDS
    ):
        return LeaseDecision("take")
    return (
        LeaseDecision("refuse")
        if was_renewed
        else LeaseDecision("wait", duration_seconds - unchanged_seconds)
    )


def get_holder_identity(lease: Object) -> str:
    """Return the Lease's holder, or an empty string if the Lease is free."""
    return str(lease.get("spec", {}).get("holderIdentity") or "")


def get_version_if_free(lease: Object | None) -> str | None:
    """Return the resourceVersion of a Lease without a holder; empty if there is no Lease, None if it is held.

    Every acquisition changes the value. So if two readings are equal and not None, no run held it in between.
    """
    if lease is None:
        return ""
    return None if get_holder_identity(lease) else str(lease["metadata"]["resourceVersion"])


def get_seconds_since_renewal(lease: Object, now: float) -> float | None:
    """Return how many seconds ago the Lease was renewed, or None if it has no valid ``renewTime``.

    ``renewTime`` comes from the holder's clock, which can differ from the local clock.
    """
    return _get_timestamp_age_seconds(lease, "renewTime", now)


def describe_lease_holder(lease: Object, now: float) -> str:
    """Return a description of the Lease's holder, for use in messages.

    The text names the operation and its process. It also says how long ago the Lease was acquired and last
    renewed.
    """
    process, _space, operation = get_holder_identity(lease).partition(" ")
    holder = f"{operation or 'an operation'} run by {process}"

    ages = []
    for label, field in (("started", "acquireTime"), ("last renewed", "renewTime")):
        age_seconds = _get_timestamp_age_seconds(lease, field, now)
        if age_seconds is not None:
            ages.append(f"{label} {max(0, round(age_seconds))} s ago")
    return f"{holder} ({', '.join(ages)})" if ages else holder


def format_kubernetes_microtime(now: float) -> str:
    """Format a Unix time as a Kubernetes MicroTime string."""
    return datetime.fromtimestamp(now, UTC).strftime("%Y-%m-%dT%H:%M:%S.%fZ")


def build_spec_to_acquire_lease(lease: Object | None, own_identity: str, now: float) -> Object:
    """Return the Lease ``spec`` that makes ``own_identity`` the holder from ``now`` on."""
    transitions = (lease or {}).get("spec", {}).get("leaseTransitions") or 0
    timestamp = format_kubernetes_microtime(now)
    return {
        "holderIdentity": own_identity,
        "leaseDurationSeconds": LEASE_DURATION_SECONDS,
        "acquireTime": timestamp,
        "renewTime": timestamp,
        "leaseTransitions": transitions if lease is None else transitions + 1,
    }


def _get_timestamp_age_seconds(lease: Object, field: str, now: float) -> float | None:
    try:
        timestamp = datetime.strptime(str(lease.get("spec", {}).get(field)), "%Y-%m-%dT%H:%M:%S.%fZ")
    except ValueError:
        return None
    return now - timestamp.replace(tzinfo=UTC).timestamp()
