# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts the ordinary ways of writing a value, such as ``5m`` or ``20 Gi``, to the canonical one."""
