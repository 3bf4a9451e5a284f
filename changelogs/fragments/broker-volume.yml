# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
bugfixes:
  - >-
    broker - a full volume no longer acknowledges MQTT 3.1.1 messages that it drops. The broker stops while a reserve of up to 1.5 GiB is left, ``status``
    fails with ``volume_full``, and the broker starts by itself when the volume has free space.
  - broker - a topic that was created while the broker was down is no longer emptied at every later start.
  - broker - a power loss takes the acknowledged messages of the last 0.2 seconds, instead of 2 seconds.
