---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - The broker loads a renewed certificate by itself, with one restart. It keeps the working certificate if the new one is unusable.
  - New shared subscriptions keep working after the 200th, without a run of ``broker``.
  - The alert ``PlacementCenterTopicCreationFailed`` and the key ``broker_failed_topics`` of ``status`` report failed topic creations.
