---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
release_summary: |
  A new RobustMQ 0.4 cluster has memory and volumes for months of use. An upgrade tests an unknown image before it trusts it. The managed broker
  survives a power loss, and one command moves it off a dead node.

  An existing cluster keeps its sizes, which are too small: see the warning ``undersized``. To upgrade from 0.4.0 or earlier, follow
  ``docs/docsite/rst/collection_upgrade.rst``.
