# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
minor_changes:
  - drain, upgrade, restart - before a member moves to another node, the image is pulled on the destinations, and a volume move is measured once.
    Without the new Role ``volume-move.yml`` the run warns and assumes 60 seconds.
  - drain - no longer waits before the first member if all pods have been Ready for long enough. It waits after the last member only if
    ``pc_stable_seconds`` is set. ``pc_restart`` has the new option ``final_stable_seconds``.
bugfixes:
  - drain, upgrade, restart - the write rate check allowed for a restart in place although the volume had to move, so a member could lose records.
    A member that need not move is now kept on its node.
  - drain, upgrade, restart - the write rate is checked for all members before the first one stops, and includes the write probe's own writes.
    A slow volume move no longer counts three times.
  - drain - ``pc_pause_writes`` now pauses writes for the whole move.
  - drain, replace_member, status - a volume that is tied to a zone leads to the advice to add a node in that zone, not to discard the volume.
