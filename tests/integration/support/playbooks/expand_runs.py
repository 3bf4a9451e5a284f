# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the ``expand`` playbook as a user does."""

from __future__ import annotations

import typing as t

from tests.integration.support.cluster import Cluster, Object, PlaybookResult
from tests.integration.support.playbooks.upgrade_runs import PlaybookProcess


def build_expand_variables(size: str, **variables: t.Any) -> Object:
    """Return the playbook variables for the new size, with short timeouts."""
    return {"pc_storage_size": size, "pc_stable_seconds": 1, "pc_step_timeout": 120, **variables}


def run_expand(cluster: Cluster, size: str, *flags: str, **variables: t.Any) -> PlaybookResult:
    """Run the ``expand`` playbook with short timeouts but no other test defaults."""
    return cluster.play("expand", *flags, quick=False, **build_expand_variables(size, **variables))


def start_expand(cluster: Cluster, size: str) -> PlaybookProcess:
    """Start the ``expand`` playbook in the background, so that the test can kill it."""
    return PlaybookProcess(cluster, "expand", build_expand_variables(size))
