---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
bugfixes:
  - All operations - do not crash if the leader's pod is terminating while the members' records are compared. The module failed with only a number as
    its message, for example when ``replace_member`` replaced the leader.
