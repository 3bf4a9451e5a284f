# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of the modules that run pods with rclone."""

from __future__ import annotations


class ModuleDocFragment:
    """Documentation shared by those that read or fill volumes, and ``pc_replace_member``."""

    DOCUMENTATION = r"""
options:
  rclone_image:
    description: Image with rclone as its entry point, with a fixed tag or a digest. It lists a volume's files
      with their hashes, and copies them.
    type: str
    default: rclone/rclone:1.76.0
  mover_resources:
    description: Requests and limits of the pods that run restic and rclone, as in a pod. Left empty, they
      have the members' limits, and of memory 1Gi at least.
    type: dict
    default: {}
"""
