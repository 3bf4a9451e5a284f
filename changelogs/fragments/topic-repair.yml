# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
bugfixes:
  - >-
    broker - a topic that a last will or two simultaneous publishers have created keeps its messages when the broker restarts. A topic without a shard is
    repaired within seconds instead of two minutes.
minor_changes:
  - >-
    deploy - the message of a failing probe of the preset ``raft`` is in the pod's log, and no longer in the pod's Events.
