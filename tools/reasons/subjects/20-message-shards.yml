---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
title: Message shards
introduction: |
  RobustMQ 0.4 stores messages in shards outside raft. A *good copy* of a shard is the copy on the shard's leader or on an in-sync follower. See
  :doc:`layouts`.
codes:
  messages_at_risk:
    meaning: |
      The operation would lose the only good copy of a message shard, or would cause a follower of the shard to truncate its copy. The error names the
      topics. The code is also reported if no member can list the shards, or if the managed broker has lost its volume (:doc:`disaster`).

      In a progress line, this code means that the playbook is waiting for the server to move shards.

      *To confirm:* ``status`` lists the topics under ``single_copy_topics``.
    hint: >-
      If the MQTT messages are still being replicated to another member, wait and run the playbook again. Otherwise this operation will lose messages of the
      listed topics. In that case, first consume the messages that you need. Then accept the loss by setting ``pc_discard_messages`` to the pods that the
      error names.
  single_copy_topics:
    meaning: |
      Warning. A member has the only good copy of some message shards, so losing its volume loses those messages. The warning also appears if no member
      can list the shards.

      *To confirm:* ``status`` with ``-e pc_status_format=json`` lists up to 100 topics for each member.
    hint: >-
      Run the ``backup`` playbook regularly. Configuring more replicas per topic does not replace backups. Replicas do not protect MQTT retained messages,
      last-will messages or QoS 2 delivery state. A failover between replicas can also lose acknowledged messages.
  log_held:
    meaning: |
      A warning on RobustMQ 0.4: the members are keeping their raft log for an absent or lagging member. See :doc:`architecture`.
    hint: >-
      Bring the absent or lagging member back soon. The other members are keeping the raft log entries that this member needs to catch up, but only until
      the log reaches a size limit. If all members are healthy and the log keeps growing, run the ``restart`` playbook.
  log_not_held:
    meaning: |
      A warning on RobustMQ 0.4: the :doc:`log hold <architecture>` is off, cannot run on the image, or is not seen to work while a member is absent.
    hint: >-
      Run the ``deploy`` playbook with ``pc_log_hold=true``, so that the cluster keeps the raft log entries that an absent member needs to catch up. This
      change restarts the members one at a time. The requirements and the cost are in docs/docsite/rst/architecture.rst.
  topic_unusable:
    meaning: |
      A topic has no shard, so the broker refuses every message for it. RobustMQ can leave a topic in that state when a last will creates it.
    hint: >-
      Wait two minutes, in which the broker's pod repairs such a topic. If that fails, delete the topic as docs/docsite/rst/broker.rst describes.
  sync_stalled:
    meaning: |
      The pod of the broker or of a member has failed to sync its volume, or a sync has not ended. The server keeps serving.
    hint: >-
      Check the free space and the speed of that pod's volume, and read the pod's log. Until the volume is synced again, a power loss can take more
      acknowledged writes than usual.
  messages_on_members:
    meaning: |
      A warning on RobustMQ 0.4: members store MQTT topics, or can get new ones, so clients notice a member's outage. See :doc:`broker`.
    hint: >-
      To keep new topics off the members, use RobustMQ 0.4.10 or 0.4.11 with the managed broker, and set ``pc_messages_on_broker`` to true. The
      steps are in docs/docsite/rst/broker.rst.
  broker_writes_failed:
    meaning: |
      A warning on RobustMQ 0.4: the broker could not store some messages or create their topics, and MQTT 3.1.1 clients got no error. See :doc:`status`.
    hint: >-
      Writes fail while a member that stores topics is down, or while a volume is full. If the count still rises, check the members and the free space on
      the broker's volume. The count returns to 0 when the broker restarts.
  offsets_differ:
    meaning: |
      A warning on RobustMQ 0.4: a member has missing or outdated consumer offsets, and no other damage. See :doc:`status`.
    hint: >-
      No repair is needed. Within minutes, the broker saves the consumer offset (read position) of each connected MQTT subscriber again. Subscribers that
      are not connected may receive duplicate messages after a broker restarts.
  restart_stalls_clients:
    meaning: |
      A warning on RobustMQ 0.4: brokers dial a dead address when a member restarts, which stalls MQTT clients. See :doc:`architecture`.
    hint: >-
      Run the ``deploy`` playbook with ``pc_member_services=true``, to give each member a Service with a fixed address. This restarts the members one at a
      time. Brokers need no change.
  restarts_unprotected:
    meaning: |
      Warning. The probes or the broker's settings do not protect the cluster in a node upgrade or a crash (:doc:`nodes`). ``status`` does not warn if
      you have chosen other probes than ``tuned`` or ``quick``.
    hint: >-
      Run the ``deploy`` playbook with ``pc_probes=raft``. It restarts the members one at a time, and then the managed broker.
  restart_unsafe:
    meaning: |
      Warning. With the members' current configuration, a restart can stop message delivery or lose messages. Either the members register
      their pods' IP addresses, or the heartbeat timeout is on while a shard has one copy (:doc:`architecture`).

      *To confirm:* Look for ``broker_ip`` and ``heartbeat_timeout_ms`` in the members' ConfigMap.
    hint: >-
      First set meta_runtime.heartbeat_timeout_ms to 1000000000000 in ``pc_config``. A timeout this long turns off failover, so a restarting member keeps
      the MQTT messages that it stores. Next, run the ``deploy`` playbook, which also makes the members register DNS names instead of pod IP addresses. Then
      run the ``restart`` playbook. Finally, restart the brokers.
