# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
minor_changes:
  - status - tells of members in one node or zone and of policies that nothing enforces; ``pc_what_if`` weighs the loss of a node or zone.
  - replace_member - ``pc_node_off`` takes a dead node out of service; the member keeps its volume where that can move.
  - deploy - a new cluster is spread over nodes and zones as far as there are some, and keeps that (``pc_spread=auto``).
  - deploy - ``pc_protect`` lets only named users delete the set, its claims and its namespace.
  - pc_health - ``content_missing`` names the raft group, and what the keys begin with.
bugfixes:
  - pc_health - a stale user or topic was not looked for while anybody wrote.
  - restore - after a total loss all volumes could be made in one zone.
  - replace_member - the copy for a member whose node is gone could be made beside another member.
