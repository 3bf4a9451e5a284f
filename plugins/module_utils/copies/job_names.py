# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fits the name of a Job into the ``job-name`` label that Kubernetes puts on the Job's pods. Pure."""

from __future__ import annotations

import hashlib

MAX_JOB_NAME_LENGTH = 63
HASH_LENGTH = 5


def shorten_job_name(name: str) -> str:
    """Return the name unchanged if it is short enough, or else with a hash in place of its end.

    The first 58 characters are kept. That is enough for the longest cluster name followed by ``-seed-``, by
    which a leftover pod is recognized.
    """
    if len(name) <= MAX_JOB_NAME_LENGTH:
        return name
    return name[: MAX_JOB_NAME_LENGTH - HASH_LENGTH] + hashlib.sha256(name.encode()).hexdigest()[:HASH_LENGTH]
