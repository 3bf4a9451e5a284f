# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
minor_changes:
  - >-
    status - report the broker's failed writes, for which MQTT 3.1.1 clients get no error. See the result and the metric ``broker_failed_writes``, the warning
    ``broker_writes_failed`` and the alert ``PlacementCenterBrokerWritesFailed``.
  - Operations warn with ``messages_on_members`` before they stop a member that stores clients' topics.
  - The client probe also tests the broker's own volume, and creates only one topic if members get no new topics.
  - replace_member - check for messages again just before the PVC is deleted, and ask for a restart of the broker only if the member stores topics.
  - >-
    backup - a backup with the broker's volume is complete even if it omits a member that stores no topics. A backup without any messages, because it omits the
    broker's volume, says so and is incomplete.
bugfixes:
  - The summary of an operation reports the broker's failed writes. It no longer says that no data was lost if writes failed, or if their count is unknown.
