# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
major_changes:
  - >-
    deploy, broker - on RobustMQ 0.4, an agent replaces the Bash scripts in the pods. An image without Bash, curl or coreutils gets every protection. Only the
    test of the NetworkPolicy needs Bash.
breaking_changes:
  - >-
    broker - a ``NodePort`` or ``LoadBalancer`` Service of a new broker is called ``broker-external``. Pods keep port 1883 of the Service ``broker``.
  - broker, pc_mqtt_users - removing a user or replacing a password, also the superuser's, restarts the broker if a client may be connected as that user.
  - >-
    restore - MQTT users that were removed, created or given a new password after the backup stay so. To get the users exactly as they are in a backup, delete
    the Secret ``NAME-mqtt-ledger`` before the restore.
minor_changes:
  - broker - a listener in ``pc_broker_expose`` with the key ``internal`` set to true is open only to pods.
  - broker - on a cluster with member Services, the broker gets a fixed address, the Service ``broker-member-101``.
  - deploy - the message of a failing probe of the preset ``raft`` is in the pod's log, and no longer in the pod's Events.
  - deploy, upgrade - members get the collection's current agent whenever their pod template changes in more than its resources.
  - status - the cluster is unhealthy if the broker's NodePort or LoadBalancer Service was deleted.
  - status, monitoring - the warning ``duty_failed`` and the alert ``PlacementCenterDutyFailed`` name a duty of the agent that has failed or hangs.
security_fixes:
  - broker - a subscription to ``#`` no longer delivers other clients' last wills, user names and addresses.
  - rollback, restore - the members keep the current administrator credentials when they return to an earlier revision.
bugfixes:
  - >-
    broker - a subscriber that crashes, loses its link, or disconnects while a member is down keeps its messages, including the one that was on its way.
    Messages that follow no longer delay other clients.
  - broker - a client that unsubscribes from one filter keeps its other subscriptions across the broker's restarts.
  - broker - a new pod admits clients only when the members reach it, so a subscription that it acknowledges delivers.
  - >-
    broker - a full volume no longer acknowledges MQTT 3.1.1 messages that it drops. The broker stops while a reserve of up to 1.5 GiB is left, ``status``
    fails with ``volume_full``, and the broker starts by itself when the volume has free space.
  - broker - a power loss takes the acknowledged messages of the last 0.2 seconds, instead of 2 seconds.
  - >-
    broker - a topic keeps its messages across restarts if it was created by a last will, by two simultaneous publishers, or while the broker was down. A
    topic without a shard is repaired within seconds.
  - broker - a last will arrives once instead of up to four times, and no longer freezes a member while the will's topic is created.
  - status - a new managed broker no longer reports ``broker_writes_failed`` for its own statistics.
  - broker - the summary reports a new superuser password and a restart.
  - status - fails with ``clients_not_measured``, instead of warning, if ``pc_status_probe=true`` can send no test message.
