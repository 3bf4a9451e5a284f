# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks the members' PVCs, for the ``status`` playbook and the preflight checks."""
