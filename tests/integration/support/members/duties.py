# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the duties of a pod's agent, without the collection."""

from __future__ import annotations

import json
import typing as t
from collections.abc import Mapping


def list_duties(pod: Mapping[str, t.Any]) -> list[str]:
    """Return the duties of a pod or a pod template; empty if it has no agent."""
    words = pod["spec"]["containers"][0].get("command", ())
    return next((json.loads(word)["duties"] for word in words if word.startswith('{"')), [])
