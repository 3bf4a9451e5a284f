# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The ``drill`` playbook: restores a backup in another namespace, and checks the result."""
