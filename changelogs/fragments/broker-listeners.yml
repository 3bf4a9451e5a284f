---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - >-
    ``pc_broker_expose`` chooses the broker's listeners, including WebSocket, and its Service's ports, annotations and source ranges.
    ``broker`` warns about plaintext outside Kubernetes.
  - >-
    ``status`` tests the broker's exposed listeners and the certificate that they serve, and exports the broker's main metrics.
    Run ``monitoring`` and ``schedule`` once to get the four new alerts.
security_fixes:
  - >-
    ``restore`` no longer recreates a private load balancer as a public one. From a backup of release 0.3.0, a lost Service returns as ClusterIP.
  - >-
    ``broker`` no longer reopens a port that was removed from its Service.
bugfixes:
  - >-
    ``pc_mqtt_secret`` works with the managed broker of a cluster that has a non-default name.
