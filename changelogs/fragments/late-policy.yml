# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
bugfixes:
  - >-
    A new or replaced member formed a second raft cluster if the network plugin admitted its pod too late. On ``v0_4``, the member now waits until it
    reaches a peer. On ``contract``, ``deploy`` starts such a member again on a new volume.
