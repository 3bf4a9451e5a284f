# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
major_changes:
  - A new cluster of RobustMQ 0.4.10 or 0.4.11 has the log hold, and stores all MQTT messages on the managed broker. Connected clients
    no longer notice a member's outage. An existing cluster opts in with ``pc_messages_on_broker=true``.
minor_changes:
  - The ``status`` playbook names the topics that only a member stores (``messages_on_members``), and ``pc_broker_action=move_topics``
    recreates them on the broker.
bugfixes:
  - The broker no longer starts on an empty volume unnoticed, and a backup of such a volume no longer counts as complete.
  - A failed read of the consumer offsets no longer leaves the broker stopped.
  - After a restore, persistent sessions no longer skip new messages on the broker's own topics.
  - A cluster that is recovered from its PersistentVolumes alone no longer gets the server's heartbeat timeout.
