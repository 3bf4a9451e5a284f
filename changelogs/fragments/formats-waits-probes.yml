---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - Every playbook prints what it is waiting for at least every 30 seconds, with the probe failures and events of the pods and PVCs that are not ready.
  - A new ``v0_4`` cluster without a preset in ``pc_probes`` gets the new preset ``quick``, whose readiness probe starts after 1 second instead of 45.
    Existing clusters keep their probes.
  - A readiness probe that gets HTTP 404 is also reported as ``pod_config``, and stops a run after ``pc_wait_patience`` instead of the step timeout.
bugfixes:
  - A change of the image across RobustMQ v0.4.2, or across any release from v0.4.4 to v0.4.9, fails with ``storage_format_moved``, because these releases
    cannot read earlier data. An unfinished upgrade across such a release can be rolled back, but not continued.
  - A rolling update prints ``log_window`` while it waits for a lower write rate.
