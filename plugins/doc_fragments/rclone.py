# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of the modules that run rclone pods."""

from __future__ import annotations


class ModuleDocFragment:
    """Documentation of ``RCLONE_SPEC``."""

    DOCUMENTATION = r"""
options:
  rclone_image:
    description: Container image whose entry point is rclone. It must have a fixed tag or a digest. The module
      uses rclone to list, hash and copy the files on a volume.
    type: str
    default: docker.io/rclone/rclone:1.76.1
  mover_resources:
    description: Resource requests and limits of the data mover pods, which run restic and rclone, in the same
      format as in a container spec. If empty, these pods get the members' limits, with a memory limit of at
      least 1Gi.
    type: dict
    default: {}
"""
