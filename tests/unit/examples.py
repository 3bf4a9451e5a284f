# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""How many examples property tests and simulations try, and where their seeds come from.

By default, every run tries the same few examples. With ``THOROUGH=1``, a run tries more, and new ones.
"""

from __future__ import annotations

import os
import random

from hypothesis import HealthCheck, settings

THOROUGH = bool(os.environ.get("THOROUGH"))


def count_examples(gate: int, thorough: int) -> int:
    """Return the number of examples for this kind of run."""
    return thorough if THOROUGH else gate


def choose_seeds(gate: int, thorough: int) -> range:
    """Return the seeds for a test that uses ``random``. Pytest shows the printed seeds if the test fails."""
    first = random.SystemRandom().randrange(1 << 32) if THOROUGH else 0
    seeds = range(first, first + count_examples(gate, thorough))
    print(f"seeds: {seeds}")
    return seeds


def load_hypothesis_profile() -> None:
    """Configure Hypothesis. No test has a time limit, because that would measure the machine's load."""
    settings.register_profile(
        "placement_center",
        max_examples=count_examples(gate=25, thorough=100),
        derandomize=not THOROUGH,
        database=None,
        deadline=None,
        print_blob=True,
        suppress_health_check=[HealthCheck.too_slow],
    )
    settings.load_profile("placement_center")
