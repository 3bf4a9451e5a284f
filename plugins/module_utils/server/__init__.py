# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Knowledge of the RobustMQ server: profiles, versions, configuration, wire format and calls to members."""
