# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
minor_changes:
  - >-
    A new RobustMQ 0.4 cluster gets the probe preset ``raft``. A member is Ready only when it has caught up and its volume is writable, and is restarted when
    raft has stopped. ``status`` offers the switch to existing clusters (``restarts_unprotected``).
  - Every new cluster that can run the log hold has it.
  - >-
    The managed broker restores the subscriptions of persistent sessions by itself, is restarted when it hangs, and prefers a node without a member. An
    existing broker gets this at its next restart by a playbook.
  - drain - also moves the managed broker, which disconnects its clients, and returns ``broker_outage_seconds``.
  - status - no longer warns with ``leaders_apart`` if all topics are on the managed broker.
  - deploy - prints why it waits for a stable cluster.
bugfixes:
  - broker - restoring the subscriptions after a crash needs only a quorum of members.
