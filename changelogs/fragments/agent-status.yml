---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
breaking_changes:
  - >-
    On the profile ``v0_4``, the members' and the broker's pods have an emptyDir volume with a copy of the agent. Add ``--delete-emptydir-data`` to your
    ``kubectl drain`` commands. If you exclude the members' ports from a service mesh, add the agent's port 1229.
minor_changes:
  - status - The warning ``duty_failed`` names a duty of the agent that has failed or hangs, in a member's or the broker's pod.
  - >-
    monitoring - Prometheus scrapes the agents, and the new alert ``PlacementCenterDutyFailed`` fires for such a duty. Run ``monitoring`` again to get both.
