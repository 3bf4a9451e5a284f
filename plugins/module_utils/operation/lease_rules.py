# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rules of a Lease: may it be taken, who has it, how old it is. Pure."""

from __future__ import annotations

import typing as t
from datetime import datetime

from ..aliases import Object
from ..cluster.model import Reason
from ..compat import UTC

LEASE_DURATION_SECONDS = 15  # seconds after which a holder that has not renewed is gone
MAX_LEASE_DURATION_SECONDS = 60  # seconds that another's Lease is believed to last, whatever it says
MAX_CLOCK_SKEW_SECONDS = 60.0  # seconds that two machines' clocks may differ


class LeaseDecision(t.NamedTuple):
    """``action``: create, take, wait or refuse; ``seconds`` until waiting has an end."""

    action: str
    wait_seconds: float = 0.0


def decide_lease_action(
    lease: Object | None, me: str, now: float, unchanged_seconds: float = 0.0, was_renewed: bool = False
) -> LeaseDecision:
    """What the one who wants the Lease does next.

    :param now: Unix seconds. :param still: how long we have seen it unchanged. :param renewed: its holder
        renewed it under our eyes.
    """
    if lease is None:
        return LeaseDecision("create")
    if get_holder_identity(lease) in ("", me):
        return LeaseDecision("take")

    duration = min(
        float(lease.get("spec", {}).get("leaseDurationSeconds") or LEASE_DURATION_SECONDS),
        MAX_LEASE_DURATION_SECONDS,
    )
    age = get_seconds_since_renewal(lease, now)
    if unchanged_seconds >= duration or (age is not None and age > duration + MAX_CLOCK_SKEW_SECONDS):
        return LeaseDecision("take")
    return LeaseDecision("refuse") if was_renewed else LeaseDecision("wait", duration - unchanged_seconds)


def get_holder_identity(lease: Object) -> str:
    """Who holds it; empty when nobody does."""
    return str(lease.get("spec", {}).get("holderIdentity") or "")


def get_seconds_since_renewal(lease: Object, now: float) -> float | None:
    """Seconds since its last renewal, by the holder's clock and ours; None where it does not say."""
    return _get_timestamp_age_seconds(lease, "renewTime", now)


def describe_holder(lease: Object, now: float) -> str:
    """Who holds it, for what and since when."""
    who, _space, operation = get_holder_identity(lease).partition(" ")
    said = f"{operation or 'an operation'} by {who}"

    times = []
    for word, field in (("begun", "acquireTime"), ("last renewed", "renewTime")):
        age = _get_timestamp_age_seconds(lease, field, now)
        if age is not None:
            times.append(f"{word} {max(0, round(age))} s ago")
    return f"{said} ({', '.join(times)})" if times else said


def format_micro_time(now: float) -> str:
    """Unix seconds as Kubernetes' MicroTime."""
    return datetime.fromtimestamp(now, UTC).strftime("%Y-%m-%dT%H:%M:%S.%fZ")


def build_acquired_lease_spec(lease: Object | None, me: str, now: float) -> Object:
    """The ``spec`` of a Lease that is taken now."""
    before = (lease or {}).get("spec", {}).get("leaseTransitions") or 0
    stamp = format_micro_time(now)
    return {
        "holderIdentity": me,
        "leaseDurationSeconds": LEASE_DURATION_SECONDS,
        "acquireTime": stamp,
        "renewTime": stamp,
        "leaseTransitions": before if lease is None else before + 1,
    }


def _get_timestamp_age_seconds(lease: Object, field: str, now: float) -> float | None:
    try:
        then = datetime.strptime(str(lease.get("spec", {}).get(field)), "%Y-%m-%dT%H:%M:%S.%fZ")
    except ValueError:
        return None
    return now - then.replace(tzinfo=UTC).timestamp()


def find_reason_to_abort(lease: bool, abandoned: bool) -> Reason | None:
    """Why this run may not act any more; None while it may."""
    if not lease:
        return Reason("lease_lost", "another operation has taken the lease, or it could not be renewed")
    if abandoned:
        return Reason("abandoned", "the ansible-playbook that started this has ended")
    return None
