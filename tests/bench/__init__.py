# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Benchmarks against equivalent manual commands (`make bench`), and a random fault test (`make chaos`)."""
