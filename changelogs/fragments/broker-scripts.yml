# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
minor_changes:
  - >-
    The managed broker's pod repairs a topic that has had no shard for a minute. RobustMQ often leaves a topic in that state if its
    first message is a last will, and the topic then refuses every message. Until the repair, ``status`` names the topic in the
    warning ``topic_unusable``. An existing broker gets the repair at its next restart by a playbook.
  - The ``status`` playbook warns with ``sync_stalled`` while the syncs of the broker's volume fail or hang.
  - >-
    Fewer new topics land on a starting member instead of the broker, and an operation that restarts members names such topics.
    Existing members get the faster script with their next change of image.
bugfixes:
  - >-
    The broker's liveness probe now restarts a frozen server under any file limit. With a soft limit of 1,024 files and about
    1,000 clients, it never did. An existing broker gets this fix and the next one at its next restart by a playbook.
  - >-
    The broker's volume is now also synced while the accept queue of the MQTT port is full, and a running server is no longer
    marked as cleanly stopped if a connection to that port fails.
