---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - >-
    deploy - ``pc_log_hold=true`` keeps the raft log of RobustMQ 0.4.8 to 0.4.11 while a member is absent. The member then returns with all records, and
    operations allow much higher write rates. ``status`` offers the hold (``log_not_held``), and a metric and an alert show its room.
  - >-
    A member whose only damage is in the consumer offsets gets the warning ``offsets_differ``, and no longer has to be replaced.
bugfixes:
  - >-
    restore - a confirmed restore ends a stopped upgrade or a fence, instead of failing with ``revisions_differ`` or ``member_fenced``.
