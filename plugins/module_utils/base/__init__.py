# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Errors, reason codes, redaction, waiting and spelling. Knows nothing about Kubernetes or RobustMQ."""
