# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of the modules that add members to raft groups or remove them."""

from __future__ import annotations


class ModuleDocFragment:
    """Documentation of ``GATHER_SPEC``."""

    DOCUMENTATION = r"""
options:
  gather:
    description:
      - Whether to first move the leadership of all raft groups to one member, as
        M(robustmq.placement_center.pc_gather) does.
      - The module does this only if it would otherwise fail because the groups have different leaders, or
        because a member that must leave is a leader.
    type: bool
    default: false
  confirm:
    description: Name of the cluster, as a confirmation. Required only if O(gather) has to stop all writes.
    type: str
    default: ""
"""
