---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - >-
    The members and the broker of a new ``v0_4`` cluster request 1Gi of memory and have a limit of 3Gi. A new broker's volume has
    100Gi if the members have the default size. Existing clusters keep their values.
  - >-
    ``status`` shows each server's memory use. ``status``, ``deploy``, ``upgrade`` and ``broker`` warn with ``undersized`` about a
    memory limit or a volume that is too small for RobustMQ 0.4, and a limit with which the server cannot start is rejected.
  - >-
    New members, and a broker that a playbook starts, get ``MALLOC_ARENA_MAX`` and ``MALLOC_MMAP_THRESHOLD_``, which lower their memory use.
  - >-
    ``broker`` applies ``pc_broker_resources`` in place where Kubernetes can, so that no client is disconnected. That needs two new optional
    rights in ``docs/permissions/broker.yml``. Without them, the broker restarts as before.
bugfixes:
  - >-
    Forecasts and write rate limits allow for the time in which a restarted ``v0_4`` member reads its write-ahead files, if the account may
    read the kubelets' statistics.
