# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Replacements of a member as a person starts them, and what kubectl says of them afterwards."""

from __future__ import annotations

import json
import typing as t

from tests.integration.support.cluster import NAME, Cluster, Object, PlaybookResult
from tests.integration.support.playbooks.upgrade_runs import PlaybookProcess, read_annotation

NO_SNAPSHOTS: Object = {"pc_storage_class": "no-snapshots", "pc_storage_provisioner": "loop.csi.testbed"}
REPLACE_TIMEOUTS: Object = {"pc_stable_seconds": 1, "pc_step_timeout": 90, "pc_wait_patience": 3}


def run_replace(cluster: Cluster, ordinal: int, *flags: str, **variables: t.Any) -> PlaybookResult:
    """The playbook with nothing but what a person would give."""
    return cluster.play(
        "replace_member", *flags, quick=False, pc_ordinal=ordinal, **{**REPLACE_TIMEOUTS, **variables}
    )


def start_replace(cluster: Cluster, ordinal: int, **variables: t.Any) -> PlaybookProcess:
    """The same, to be killed."""
    return PlaybookProcess(
        cluster, "replace_member", {"pc_ordinal": ordinal, **REPLACE_TIMEOUTS, **variables}
    )


def find_member_pvc(cluster: Cluster, ordinal: int) -> Object:
    """A member's claim; empty where it has none."""
    return cluster.find("pvc", f"data-{NAME}-{ordinal}")


def read_replace_phase(cluster: Cluster) -> str:
    """How far the StatefulSet says that it is."""
    return str(json.loads(read_annotation(cluster, "replacing") or "{}").get("phase", ""))
