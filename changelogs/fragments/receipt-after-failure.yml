# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
bugfixes:
  - Every operation that writes receipts now also leaves one, and a Warning Event, when it fails with an API error after its
    first write. Only upgrade and restore did.
  - pc_rollback - reports ``changed`` when it restores the old pod template and then stops before the first member.
