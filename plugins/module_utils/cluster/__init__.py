# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Observes one placement-center cluster, evaluates its health, and defines the names on its objects."""
