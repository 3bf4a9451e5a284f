---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
bugfixes:
  - deploy - report ``join_blocked``, and how to start again, if a crash of the first member interrupted the second member's join and that member cannot
    repeat it. The reason was ``pod_crashing``, without advice that helped.
