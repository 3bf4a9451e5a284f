# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The process that passes the broker's calls to the members. ``duties/call_relay.py`` has the reasons."""
