# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds other users' pods that keep a PVC from being deleted. Pure.

Kubernetes keeps a PVC in Terminating for every scheduled pod that names it, even if that pod has finished.
"""

from __future__ import annotations

from collections.abc import Iterable

from ...base.aliases import Object
from ..model import Reason
from ..names import KEY_PREFIX


def find_holders(pods: Iterable[Object]) -> dict[str, tuple[str, ...]]:
    """Return pod names by PVC name, without the PVC's own server and the playbooks' helper pods."""
    holders: dict[str, tuple[str, ...]] = {}
    for pod in pods:
        metadata, spec = pod["metadata"], pod["spec"]
        if not spec.get("nodeName") or any(
            key.startswith(KEY_PREFIX) for key in metadata.get("labels") or ()
        ):
            continue
        for volume in spec.get("volumes") or ():
            name = volume.get("persistentVolumeClaim", {}).get("claimName")
            if name and name != f"{volume['name']}-{metadata['name']}":
                holders[name] = (*holders.get(name, ()), metadata["name"])
    return holders


def check_deletable(pods: Iterable[Object], pvc_names: Iterable[str]) -> list[Reason]:
    """Return a problem for each of these PVCs that another pod holds."""
    holders = find_holders(pods)
    return [explain_holders(name, holders[name]) for name in pvc_names if name in holders]


def explain_holders(pvc_name: str, pod_names: Iterable[str], ordinal: int | None = None) -> Reason:
    """Return the problem of a PVC that these pods hold."""
    text = f"Cannot replace PVC {pvc_name}, because Kubernetes keeps it for pod {', '.join(pod_names)}."
    return Reason("claim_mounted", text, ordinal)
