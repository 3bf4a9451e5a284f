---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - The page "Connect a broker" has a complete broker manifest for RobustMQ v0.4.11, and the steps that replace the default MQTT superuser.
  - status - warns with ``restart_unsafe`` if a restart of a RobustMQ 0.4 member can break message delivery or reset shards. The page "Node addresses" has the
    steps for an existing cluster.
bugfixes:
  - deploy - members of a new RobustMQ 0.4 cluster register their DNS name, because a member with a new pod IP address broke message delivery. With one replica
    per topic, nodes no longer time out, because a node that returned after the timeout reset its shards. Existing clusters keep their settings. If you use the
    role ``config`` for a new cluster with a StatefulSet of your own, set ``ROBUST_MQ_SERVER_BROKER_IP`` in its pods.
