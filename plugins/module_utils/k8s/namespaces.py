# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads whether a namespace is being deleted."""

from __future__ import annotations

import contextlib

from ..base.errors import Forbidden
from .client import Kube


def read_namespace_uid(kube: Kube, namespace: str) -> str:
    """Return the namespace's UID; empty if the namespace does not exist."""
    return str((kube.get("Namespace", namespace) or {}).get("metadata", {}).get("uid", ""))


def is_namespace_terminating(kube: Kube, namespace: str) -> bool:
    """Return whether the namespace is being deleted; False for an observer, who may not read it."""
    with contextlib.suppress(Forbidden):
        return "deletionTimestamp" in (kube.get("Namespace", namespace) or {}).get("metadata", {})
    return False
