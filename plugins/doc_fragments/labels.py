# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options that add labels and annotations to the objects that a module creates."""

from __future__ import annotations


class ModuleDocFragment:
    """Documentation of ``LABELS_SPEC``."""

    DOCUMENTATION = r"""
options:
  labels:
    description:
      - Labels to add to every object that the module creates, for example to satisfy an admission policy.
      - A deployment adds them to its objects and to the member pods. If the StatefulSet is new, it also adds
        them to the PVCs. Changing them causes a rolling update of running members.
      - Other objects that are created for an existing StatefulSet inherit its labels, and these labels take
        precedence. Such objects never get the selector labels of the members.
    type: dict
    default: {}
  annotations:
    description: Annotations to add to every object that the module creates. They are applied and inherited in
      the same way as O(labels).
    type: dict
    default: {}
"""
