---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
major_changes:
  - >-
    pc_backup - on profile ``v0_4``, copy every member's volume and restore each member from its own copy. A backup of one volume lacks the
    messages that the other members store. Such backups still restore, and their plan names the missing topics. Create a new backup, and plan for
    one VolumeSnapshot per member.
minor_changes:
  - pc_backup - return ``members``, ``complete`` and ``shards``. Retention always keeps the newest complete backup.
