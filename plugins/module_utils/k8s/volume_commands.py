# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The kubectl commands for PersistentVolumes that messages suggest. Pure."""

from __future__ import annotations

import json
import typing as t

from ..aliases import Object
from .volume_specs import reclaim


def removal(name: str) -> str:
    """The command by which a person lets a volume that was kept go, together with its data."""
    return _patching(name, reclaim("Delete"))


def keeping(name: str) -> str:
    """The command by which a person has a volume outlive its claim."""
    return _patching(name, reclaim("Retain"))


def freeing(names: t.Iterable[str]) -> str:
    """The command by which a person has volumes wait for new claims of the names that they belonged to."""
    return _patching(" ".join(names), {"spec": {"claimRef": {"uid": None, "resourceVersion": None}}})


def _patching(names: str, patch: Object) -> str:
    return f"kubectl patch pv {names} -p '{json.dumps(patch, separators=(',', ':'))}'"
