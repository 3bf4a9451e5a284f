# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Diagnosis and recovery of a damaged cluster, for the ``recover`` playbook."""
