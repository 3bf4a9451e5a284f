---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
bugfixes:
  - Offered commands keep the run's kubeconfig, ``K8S_AUTH_*`` settings, inventory, variables files and vault options. They could reach another cluster.
  - Offered commands name the affected member and the new backup. The offered ``drill`` could test an older backup.
  - Every reason code has advice. Some codes, such as ``write_lost``, only pointed to the documentation.
