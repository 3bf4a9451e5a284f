# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The names that records need. ``cluster.names`` has all other names. Pure."""

from __future__ import annotations

KEY_PREFIX = "placement-center.robustmq.io/"
TRIAL_ANNOTATION_PREFIX = f"{KEY_PREFIX}trial-"  # followed by the checksum of an image trial's result
