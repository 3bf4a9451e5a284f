# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
bugfixes:
  - >-
    status, backup, drill, restore - on RobustMQ 0.4 the content checks now compare topics, users, subscriptions, persistent sessions, share groups,
    NATS and mq9 records, and the committed offsets of MQTT consumers. Before, a member that was missing these records could be reported as the same.
  - >-
    status - on RobustMQ 0.4, topics with several partitions and clients that keep reconnecting no longer make healthy members appear different.
minor_changes:
  - >-
    Operations record a snapshot install of RobustMQ 0.4 in the StatefulSet's annotation ``placement-center.robustmq.io/snapshot-installs``.
    ``filled_by_snapshot`` is then reported until the member has a new PVC, instead of only for the next 1,000 raft entries.
