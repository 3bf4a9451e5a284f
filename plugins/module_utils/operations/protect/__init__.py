# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Protects the cluster's objects from deletion, for the ``deploy`` playbook."""
