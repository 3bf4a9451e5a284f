# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The ``backup`` playbook: copies the volumes, verifies the copies and stores the manifest."""
