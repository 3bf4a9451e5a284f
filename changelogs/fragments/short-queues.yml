---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - The members of a new ``v0_4`` cluster have shorter request queues, which the server allocates at its start.
