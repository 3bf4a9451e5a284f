# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copies a member's volume: snapshots, clones, mover Jobs, and the pods that verify a copy."""
