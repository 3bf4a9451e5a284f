---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - >-
    Modules that run on the controller with Ansible's own Python are no longer packaged for every task, which saves processor time in every
    playbook. Tasks with ``become``, another interpreter or a remote host are packaged as usual.
  - >-
    ``deploy`` skips the stability wait if nothing has changed and its first check finds a healthy cluster. A ``pc_stable_seconds`` above 10
    still applies. ``pc_health`` has the new option ``assume_stable`` for that.
  - The example execution environment compiles the collection's modules when the image is built.
bugfixes:
  - >-
    ``broker`` no longer starts on an empty volume if the broker's PVC was deleted and the heartbeat timeout has ended its registration, as after
    ``destroy`` and ``recover``. It binds the earlier volume, or fails with ``messages_at_risk``.
