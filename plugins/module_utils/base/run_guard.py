# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The one check that keeps a killed run from writing and from waiting.

A module outlives its ``ansible-playbook``, and can lose its Lease. So the API client, the writes to members
and every sleep of a wait call this file, and no operation has to remember a check of its own.

The guard is a global of the process, because a module's thread pools must obey it too.
"""

from __future__ import annotations

import contextlib
import contextvars
import time
import typing as t
from collections.abc import Iterator

from .errors import Unreachable

CHECK_INTERVAL_SECONDS = 0.2
# Longer than the pause between two renewals, so that a run can continue after its machine was suspended.
RENEWAL_WAIT_SECONDS = 10.0


class Run(t.Protocol):
    """What the guard asks a running module. ``ModuleContext`` implements this."""

    @property
    def is_lease_overdue(self) -> bool:
        """Whether the run's Lease was not renewed in time, so that another run may have taken it."""

    def raise_if_run_must_stop(self) -> None:
        """Raise Refused if this run has lost its Lease or the playbook has ended."""


_runs: list[Run] = []
_IS_CLEANING_UP = contextvars.ContextVar("is_cleaning_up", default=False)


@contextlib.contextmanager
def guard_run(run: Run) -> Iterator[None]:
    """Make the writes and waits of all threads depend on this run during the block."""
    _runs.append(run)
    try:
        yield
    finally:
        _runs.pop()


@contextlib.contextmanager
def cleaning_up() -> Iterator[None]:
    """Let this thread write and wait during a block or function, even if the run must stop.

    Use this only to undo or to record what the run has already done.
    """
    token = _IS_CLEANING_UP.set(True)
    try:
        yield
    finally:
        _IS_CLEANING_UP.reset(token)


def _list_guarded_runs() -> list[Run]:
    return [] if _IS_CLEANING_UP.get() else _runs.copy()


def raise_if_run_must_stop() -> None:
    """Raise Refused if the run has lost its Lease or its playbook has ended, unless it is cleaning up."""
    for run in _list_guarded_runs():
        run.raise_if_run_must_stop()


def sleep(seconds: float) -> None:
    """Sleep, and raise Refused as soon as the run must stop."""
    raise_if_run_must_stop()
    while seconds > 0:
        time.sleep(min(seconds, CHECK_INTERVAL_SECONDS))
        seconds -= CHECK_INTERVAL_SECONDS
        raise_if_run_must_stop()


def require_right_to_write() -> None:
    """Return only if the run may send a write now. If its Lease is overdue, wait for the renewal.

    :raises Refused: the run must stop.
    :raises Unreachable: the Lease is still not renewed. The write may be tried again.
    """
    raise_if_run_must_stop()
    deadline = time.monotonic() + RENEWAL_WAIT_SECONDS
    while any(run.is_lease_overdue for run in _list_guarded_runs()):
        if time.monotonic() > deadline:
            raise Unreachable(
                "Cannot write to the cluster, because the API server does not renew this run's Lease (the"
                " lock on the cluster)."
            )
        sleep(CHECK_INTERVAL_SECONDS)
    raise_if_run_must_stop()  # a lost Lease is no longer overdue
