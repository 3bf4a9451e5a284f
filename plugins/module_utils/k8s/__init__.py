# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Access to the Kubernetes API: the connection, the REST client, and helpers for common object kinds."""
