# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
minor_changes:
  - The agent's init container takes half as long, which shortens every replacement of a member's or the broker's pod.
  - A broker that starts quickly no longer keeps its clients waiting for another 1.2 seconds.
