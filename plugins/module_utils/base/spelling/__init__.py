# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts spellings such as ``5m`` and ``20 Gi`` to canonical values."""
