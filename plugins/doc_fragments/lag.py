# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The option that limits how far a member may lag behind its raft leader."""

from __future__ import annotations


class ModuleDocFragment:
    """Documentation of ``MAX_LAG_SPEC``."""

    DOCUMENTATION = r"""
options:
  max_lag:
    description: Maximum number of raft log entries by which a member may lag behind its leader and still
      count as caught up.
    type: int
    default: 100
"""
