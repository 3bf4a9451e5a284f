# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Placement of members on nodes: topology spread, node drains, and the impact of an outage."""
