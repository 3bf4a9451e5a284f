# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the ``replace_member`` playbook as a user does, and inspect its progress."""

from __future__ import annotations

import json
import typing as t

from tests.integration.support.cluster import NAME, Cluster, Object, PlaybookResult
from tests.integration.support.playbooks.upgrade_runs import PlaybookProcess, read_annotation

NO_SNAPSHOTS: Object = {"pc_storage_class": "no-snapshots", "pc_storage_provisioner": "loop.csi.testbed"}
REPLACE_TIMEOUTS: Object = {"pc_stable_seconds": 1, "pc_step_timeout": 90, "pc_wait_patience": 3}


def run_replace(cluster: Cluster, ordinal: int, *flags: str, **variables: t.Any) -> PlaybookResult:
    """Run the ``replace_member`` playbook with short timeouts but no other test defaults."""
    return cluster.play(
        "replace_member", *flags, quick=False, pc_ordinal=ordinal, **{**REPLACE_TIMEOUTS, **variables}
    )


def start_replace(cluster: Cluster, ordinal: int, **variables: t.Any) -> PlaybookProcess:
    """Start the ``replace_member`` playbook in the background, so that the test can kill it."""
    return PlaybookProcess(
        cluster, "replace_member", {"pc_ordinal": ordinal, **REPLACE_TIMEOUTS, **variables}
    )


def find_member_pvc(cluster: Cluster, ordinal: int) -> Object:
    """Return a member's PVC, or an empty dict if it does not exist."""
    return cluster.find("pvc", f"data-{NAME}-{ordinal}")


def read_replace_phase(cluster: Cluster) -> str:
    """Return the phase in the StatefulSet's ``replacing`` annotation, or "" if there is none."""
    return str(json.loads(read_annotation(cluster, "replacing") or "{}").get("phase", ""))
