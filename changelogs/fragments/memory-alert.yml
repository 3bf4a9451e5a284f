---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - >-
    The new alert ``PlacementCenterMemoryHigh`` fires when a member or the managed broker uses 85% of its memory limit. It needs the
    kubelets' ``/metrics/cadvisor``.
  - >-
    ``PlacementCenterDiskFilling`` looks 30 hours ahead, and watches the broker's volume once it is 20% full, so that it fires a day
    before that volume is full.
