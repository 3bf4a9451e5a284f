# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
bugfixes:
  - >-
    An expired MQTT session that only some members still have is no longer a difference between members. It made ``status``,
    ``backup``, ``upgrade``, ``drill`` and ``restore`` fail after a member's restart.
minor_changes:
  - A finding about differing records names up to three of those records.
