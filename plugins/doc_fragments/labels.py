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
        A StorageClass does not get them, because other clusters share it.
      - A deployment adds them to its objects and to the member pods. If the StatefulSet is new, it also adds
        them to the PVCs. Changing them causes a rolling update of running members.
      - Objects that are created later for an existing StatefulSet, such as helper pods, inherit the
        StatefulSet's labels. The labels in this option override inherited ones. Such objects never get the
        labels that select the member pods.
    type: dict
    default: {}
  annotations:
    description: Annotations to add to every object that the module creates. They are applied and inherited in
      the same way as O(labels).
    type: dict
    default: {}
"""
