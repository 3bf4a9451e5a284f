# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
breaking_changes:
  - >-
    broker - ``NodePort`` and ``LoadBalancer`` now create the Service ``broker-external``, which has only the TLS listeners. Pods keep port 1883 of the
    Service ``broker``. If devices need plaintext, or your load balancer terminates TLS, list ``mqtt`` in the ``listeners`` of ``pc_broker_expose`` before
    you run ``broker``. Scripts that read the address or the node ports must read ``broker-external``.
  - >-
    broker - the next run closes plaintext outside Kubernetes on a broker that is already exposed, unless that run lists the listener or the Service has no
    TLS port. That needs no restart, and ``--check`` shows the change. The other node ports move to ``broker-external`` and keep their numbers. A load balancer
    stays with the Service ``broker`` and keeps its address, so pods that use port 1883 must then connect to the new Service ``broker-internal``.
  - >-
    broker, pc_mqtt_users - removing a user or replacing a password, also the superuser's, restarts the broker if a client may be connected as that user.
  - >-
    restore - MQTT users that were removed, created or given a new password after the backup stay so. Run ``broker`` once, which records the users in the
    Secret ``NAME-mqtt-ledger``. To get the users exactly as they are in a backup, delete that Secret before the restore.
security_fixes:
  - rollback, restore - the members keep the current administrator credentials when they return to an earlier revision.
minor_changes:
  - broker - a listener in ``pc_broker_expose`` with the key ``internal`` set to true is open only to pods.
  - status - the cluster is unhealthy if the broker's NodePort or LoadBalancer Service was deleted.
