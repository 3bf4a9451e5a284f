# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Attributes and requirements that all modules share."""

from __future__ import annotations


class ModuleDocFragment:
    """Documentation of check mode, diff mode, idempotence and the required packages."""

    DOCUMENTATION = r"""
attributes:
  check_mode:
    description: Can run in check mode and predict its changes without making them.
    support: full
  diff_mode:
    description: Returns details on what has changed, or would change, when in diff mode.
    support: partial
    details: Only modules that change Kubernetes objects return a diff.
  idempotent:
    description: A second run with the same options changes nothing.
    support: full
requirements:
  - python >= 3.11
  - kubernetes >= 31.0.0
  - the collection kubernetes.core
"""
