# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""One file for each duty of the agent. Their pure decisions are in ``agent.rules``."""
