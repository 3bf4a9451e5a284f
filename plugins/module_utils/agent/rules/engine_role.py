# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether a member must register again without the role ``engine``. Pure."""

from __future__ import annotations

from collections.abc import Iterable

from ...server.engine_role import ROLE, Registration


def has_role(member: Registration) -> bool:
    """Return whether a member has the role. A node with further roles, such as ``broker``, must keep it."""
    return sorted(member.roles) == [ROLE, "meta"]


def has_broker_with_engine(nodes: Iterable[Registration]) -> bool:
    """Return whether a broker can store topics. Otherwise, a member that must create a system topic exits."""
    return any({"broker", ROLE} <= set(node.roles) for node in nodes)
