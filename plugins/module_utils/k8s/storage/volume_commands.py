# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The kubectl commands for PersistentVolumes that messages suggest. Pure."""

from __future__ import annotations

import json
from collections.abc import Iterable

from ...base.aliases import Object
from .volume_specs import build_reclaim_policy_patch


def format_delete_pv_command(name: str) -> str:
    """Return the kubectl command that lets Kubernetes delete a retained PersistentVolume and its data."""
    return _format_patch_pv_command(name, build_reclaim_policy_patch("Delete"))


def format_retain_pv_command(name: str) -> str:
    """Return the kubectl command that makes a PersistentVolume outlive its PVC."""
    return _format_patch_pv_command(name, build_reclaim_policy_patch("Retain"))


def format_unbind_pv_command(names: Iterable[str]) -> str:
    """Return the kubectl command that removes the old PVC's UID from each PersistentVolume's ``claimRef``.

    Each volume can then bind to a new PVC that has the same name as the old PVC.
    """
    return _format_patch_pv_command(
        " ".join(names), {"spec": {"claimRef": {"uid": None, "resourceVersion": None}}}
    )


def _format_patch_pv_command(names: str, patch: Object) -> str:
    return f"kubectl patch pv {names} -p '{json.dumps(patch, separators=(',', ':'))}'"
