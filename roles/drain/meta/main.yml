---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
galaxy_info:
  author: The robustmq.placement_center developers
  description: Move the members and the broker off some nodes, one at a time
  license: GPL-3.0-or-later
  min_ansible_version: "2.16"
dependencies:
  - {role: robustmq.placement_center.preflight.variables, variables_role: drain}
