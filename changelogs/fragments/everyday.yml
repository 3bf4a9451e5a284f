# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
bugfixes:
  - A failed expansion of a member's PVC is a warning, and no longer blocks snapshot backups, ``broker`` or the repair of another member. Its advice names
    ``replace_member``, and the report shows the driver's error.
  - Roles run their modules on the controller, whatever connection the inventory gives the host.
minor_changes:
  - The playbook ``backup`` with ``pc_list_kept=true`` prints a table, with each backup's age, size, image, verification and last drill.
  - The name of a drill's own namespace starts with the cluster's namespace.
  - A summary does not repeat the warnings that Ansible has printed, and does not advise a role that the play runs anyway.
