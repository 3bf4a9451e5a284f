# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare a sample of MQTT data before and after an operation, and with a control run without it."""

from __future__ import annotations

import contextlib
import time
import typing as t
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

from .broker import Broker
from .messages import Counts, Publisher, Sample

# The server loses these kinds by itself, so an operation only has to do as well as the control.
UNRELIABLE = ("queued", "live")


class Comparison(t.NamedTuple):
    """The counts before and after an operation and its control. ``before`` counts acknowledged items."""

    before: Counts
    after: Counts
    control_before: Counts
    control: Counts
    outcome: str  # how the operation ended
    seconds: float

    def format(self) -> list[str]:
        """Return a line for each kind of data."""
        return [
            f"{kind:8} before {before:3}  after {after:3}  control {control:3} of {control_before}"
            for kind, before, after, control_before, control in zip(Counts._fields, *self[:4], strict=True)
        ]

    def list_losses(self) -> list[str]:
        """Return the kinds of data that the operation lost."""
        expected = self.before._asdict() | {kind: getattr(self.control, kind) for kind in UNRELIABLE}
        return [kind for kind, count in self.after._asdict().items() if count < expected[kind]]


def compare(broker: Broker, operation: Callable[[Sample], str], *, restores: bool = False) -> Comparison:
    """Write two samples. Read one back at once as the control, and the other after the operation.

    :param operation: returns how it ended.
    :param restores: the operation goes back in time. Nothing is published during it, and the broker restarts
        before each sample is read. The broker then has no subscriptions, so the session subscribes again.
    """
    samples = control_sample, sample = Sample(broker), Sample(broker)
    with ThreadPoolExecutor() as pool:
        control_before, before = pool.map(Sample.write, samples)
    assert control_before == before == sample.expected, (
        f"lost without an operation: {control_before}, {before}"
    )

    def read(written_sample: Sample) -> Counts:
        if restores:
            broker.restart()
        return written_sample.read(subscribes_again=restores)

    control = read(control_sample)

    started_at = time.monotonic()
    with contextlib.nullcontext() if restores else Publisher(sample):
        outcome = operation(sample)
    seconds = time.monotonic() - started_at
    before = before._replace(stored=len(sample.acknowledged))
    return Comparison(before, read(sample), control_before, control, outcome, seconds)
