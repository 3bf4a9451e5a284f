# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options for helper pods, such as those that copy a volume or pull an image."""

from __future__ import annotations


class ModuleDocFragment:
    """Documentation of the image pull and scheduling options of helper pods."""

    DOCUMENTATION = r"""
options:
  pull_secrets:
    description:
      - Names of additional image pull Secrets for helper pods, such as those that make a backup or pull an
        image in advance.
      - Helper pods also inherit the members' pull Secrets, node constraints, priority, service account and
        resource limits.
    type: list
    elements: str
    default: []
  node_selector:
    description: Node selector for helper pods, such as those that copy a volume. If empty, they use the
      members' node selector.
    type: dict
    default: {}
  tolerations:
    description: Tolerations for helper pods, such as those that copy a volume, in addition to the members'
      tolerations.
    type: list
    elements: dict
    default: []
  priority_class:
    description: Name of the PriorityClass for helper pods, such as those that copy a volume. If empty, they
      use the members' PriorityClass.
    type: str
    default: ""
"""
