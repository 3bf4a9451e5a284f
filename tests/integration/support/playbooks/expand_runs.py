# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Expansions of the claims as a person starts them."""

from __future__ import annotations

import typing as t

from tests.integration.support.cluster import Cluster, Object, PlaybookResult
from tests.integration.support.playbooks.upgrade_runs import PlaybookProcess


def build_expand_variables(size: str, **variables: t.Any) -> Object:
    """What a person gives, and what makes it quick."""
    return {"pc_storage_size": size, "pc_stable_seconds": 1, "pc_step_timeout": 120, **variables}


def run_expand(cluster: Cluster, size: str, *flags: str, **variables: t.Any) -> PlaybookResult:
    """The playbook with nothing but what a person would give."""
    return cluster.play("expand", *flags, quick=False, **build_expand_variables(size, **variables))


def start_expand(cluster: Cluster, size: str) -> PlaybookProcess:
    """The same, to be killed."""
    return PlaybookProcess(cluster, "expand", build_expand_variables(size))
