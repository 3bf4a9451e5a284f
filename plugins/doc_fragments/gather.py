# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of the modules by which members join and leave."""

from __future__ import annotations


class ModuleDocFragment:
    """``GATHER_SPEC`` of ``membership/gather_run`` is its specification."""

    DOCUMENTATION = r"""
options:
  gather:
    description: Where it is refused because different members lead the raft groups, or one leads that is to
      leave, do first what M(robustmq.placement_center.pc_gather) does.
    type: bool
    default: false
  confirm:
    description: The cluster's name, typed by the operator, where O(gather) has to stop all writes.
    type: str
    default: ""
"""
