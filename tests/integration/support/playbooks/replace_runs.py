# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Replacements of a member as a person starts them, and what kubectl says of them afterwards."""

from __future__ import annotations

import json
import typing as t

from tests.integration.support.cluster import NAME, Cluster, Object, Run
from tests.integration.support.playbooks.upgrade_runs import Running, note

NO_SNAPSHOTS: Object = {"pc_storage_class": "no-snapshots", "pc_storage_provisioner": "loop.csi.testbed"}
GIVEN: Object = {"pc_stable_seconds": 1, "pc_step_timeout": 90, "pc_wait_patience": 3}


def replace(cluster: Cluster, ordinal: int, *flags: str, **variables: t.Any) -> Run:
    """The playbook with nothing but what a person would give."""
    return cluster.play("replace_member", *flags, quick=False, pc_ordinal=ordinal, **{**GIVEN, **variables})


def start(cluster: Cluster, ordinal: int, **variables: t.Any) -> Running:
    """The same, to be killed."""
    return Running(cluster, "replace_member", {"pc_ordinal": ordinal, **GIVEN, **variables})


def claim(cluster: Cluster, ordinal: int) -> Object:
    """A member's claim; empty where it has none."""
    return cluster.find("pvc", f"data-{NAME}-{ordinal}")


def phase(cluster: Cluster) -> str:
    """How far the StatefulSet says that it is."""
    return str(json.loads(note(cluster, "replacing") or "{}").get("phase", ""))
