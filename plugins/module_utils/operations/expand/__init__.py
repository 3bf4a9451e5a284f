# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The expand playbook: grows the PVCs and recreates the StatefulSet with a larger template."""
