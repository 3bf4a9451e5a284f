---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
galaxy_info:
  author: The robustmq.placement_center developers
  description: Back up a healthy cluster and stop its broker and all its members
  license: GPL-3.0-or-later
  min_ansible_version: "2.16"
dependencies:
  - {role: robustmq.placement_center.preflight.variables, variables_role: hibernate}
