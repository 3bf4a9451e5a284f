---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
bugfixes:
  - Backups - a backup that an earlier release signed with a key file of several lines is accepted again. It failed with ``signature_bad``.
  - drill, replace_member, destroy - these playbooks work again for an account that still has the Roles of an earlier release.
  - upgrade - an unchanged ``pc_probes`` no longer restarts the members of a cluster that an earlier release deployed without a startup probe.
