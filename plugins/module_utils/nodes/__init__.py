# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The nodes under a cluster: how members are spread, and what a drain or an outage costs."""
