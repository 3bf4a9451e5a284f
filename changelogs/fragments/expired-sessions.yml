# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
bugfixes:
  - >-
    An expired MQTT session that only some members still have is no longer a difference between members. It made ``status``,
    ``backup``, ``upgrade``, ``drill`` and ``restore`` fail after a member's restart.
  - >-
    The members of a new cluster have 4,096 timer queues instead of 8, so that a returning device with a last will rarely stops a raft
    group. ``status`` shows the setting for an existing cluster.
  - An image trial repeats a failed check on new pods, so that a slow node does not condemn the image.
  - Topics on members no longer keep a new broker from deleting old messages.
  - A restore keeps the current message retention if the backup's is shorter.
  - A replica of a message shard that cannot be read no longer counts as up to date.
minor_changes:
  - >-
    If members differ, ``backup`` copies every volume before it fails. ``restore`` uses such a backup only by its ID, and
    ``pc_ordinal`` selects whose records it restores. Hints advise a repair only if the evidence shows which member is wrong.
  - A finding about differing records names up to three of those records.
