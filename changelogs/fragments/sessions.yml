# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
breaking_changes:
  - >-
    broker - MQTT clients and connectors can no longer read or write the broker's internal topics, including ``$SYS/events`` and ``$SYS/brokers``. Read the
    broker's statistics from its Prometheus metrics instead.
security_fixes:
  - broker - a subscription to ``#`` no longer delivers other clients' last wills, user names and addresses.
minor_changes:
  - broker - on a cluster with member Services, the broker gets the Service ``broker-member-101``. Run ``broker`` once; this change needs no restart.
bugfixes:
  - >-
    broker - a subscriber that crashes, loses its link, or disconnects while a member is down keeps its messages, including the one that was on its way.
    Messages that follow no longer delay other clients.
  - broker - a client that unsubscribes from one filter keeps its other subscriptions across the broker's restarts.
  - broker - a new pod admits clients only when the members reach it, so a subscription that it acknowledges delivers.
