# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The managed broker: how every operation stops and starts it, and its users, listeners and messages."""
