# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The timing options of all operations, and their defaults. Pure."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from .options import ModuleOptions

STABLE_SECONDS = 10
STEP_TIMEOUT_SECONDS = 900
STUCK_TIMEOUT_SECONDS = 15
# The limits of the broker's message retention.
MIN_RETENTION_SECONDS = 600  # the server looks for old messages this often
MAX_RETENTION_SECONDS = 7 * 86400  # the server deletes older messages as soon as it starts

STABLE_SECONDS_SPEC: dict[str, t.Any] = {"stable_seconds": {"type": "int", "default": STABLE_SECONDS}}
STEP_TIMEOUT_SPEC: dict[str, t.Any] = {"step_timeout": {"type": "int", "default": STEP_TIMEOUT_SECONDS}}
STUCK_TIMEOUT_SPEC: dict[str, t.Any] = {"wait_patience": {"type": "int", "default": STUCK_TIMEOUT_SECONDS}}


@dataclass(frozen=True, kw_only=True)
class Timing:
    """How long an operation waits, in seconds. The options of every operation inherit these fields."""

    stable_seconds: float = 0.0  # how long the cluster must stay healthy after a step
    step_timeout: float = STEP_TIMEOUT_SECONDS  # how long a step may go without progress
    # How long a pod may stay in one error state before the operation stops.
    stuck_timeout: float = STUCK_TIMEOUT_SECONDS


def read_timing_options(params: ModuleOptions) -> dict[str, t.Any]:
    """Return the fields of ``Timing`` from a module's options."""
    return {
        "stable_seconds": params.stable_seconds,
        "step_timeout": params.step_timeout,
        "stuck_timeout": params.wait_patience,
    }
