---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
release_summary: |
  To upgrade from 0.7.0, follow these steps. A running cluster gets this release's fixes to the agent only with steps 3 and 4.

  1. Finish or roll back any update of the members, and end a pause.
  2. If you use ``schedule``, run it again, so that the Jobs run this release.
  3. Run ``deploy`` with the cluster's variables. It restarts the members one at a time. A cluster of one member serves no client meanwhile.
  4. If the cluster has a managed broker, run ``broker``. It restarts the broker once, which disconnects all MQTT clients.
  5. If you use ``monitoring``, run it again, for the new and changed alerts.
  6. Run ``status``, which must not warn with ``agent_outdated``.
  7. Run ``backup``, because a restore of an older backup can bring the earlier agent back.
