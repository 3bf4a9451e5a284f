---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - >-
    A power loss of the broker's node takes at most two seconds of acknowledged messages, and subscribers no longer skip new messages
    afterwards. An existing broker gets this at its next restart by a playbook, which ``status`` offers.
  - '``broker`` with ``pc_node_off`` moves the broker off a dead node. If its disk died too, ``restore`` and ``pc_discard_messages`` work.'
  - >-
    ``status`` has a row for the managed broker, the support bundle has its pod, log and PVC, and the new alert
    ``PlacementCenterBrokerDown`` needs no scheduled ``status``.
  - '``restore`` switches the PVCs in parallel.'
bugfixes:
  - >-
    Corrected result: ``status`` is unhealthy while the managed broker has lost its subscriptions or subscribers skip new messages, and
    ``recover`` fails with the cause if only the broker is down.
  - >-
    ``upgrade``, ``deploy`` and ``broker`` no longer stop a working pod if no node can run the new pod. ``restore``, ``recover``,
    ``replace_member`` and ``scale`` first name any pod that keeps a PVC from being deleted, even a finished one.
  - A failed ``broker`` run no longer leaves the broker scaled to zero, and declared users no longer block the repair of a broker.
  - A stored subscription of 1 MiB or more no longer keeps the broker from starting.
