# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Expansions of the claims as a person starts them."""

from __future__ import annotations

import typing as t

from tests.integration.support.cluster import Cluster, Object, Run
from tests.integration.support.playbooks.upgrade_runs import Running


def given(size: str, **variables: t.Any) -> Object:
    """What a person gives, and what makes it quick."""
    return {"pc_storage_size": size, "pc_stable_seconds": 1, "pc_step_timeout": 120, **variables}


def expand(cluster: Cluster, size: str, *flags: str, **variables: t.Any) -> Run:
    """The playbook with nothing but what a person would give."""
    return cluster.play("expand", *flags, quick=False, **given(size, **variables))


def start(cluster: Cluster, size: str) -> Running:
    """The same, to be killed."""
    return Running(cluster, "expand", given(size))
