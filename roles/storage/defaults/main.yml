# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
storage_class: ssd
storage_provisioner: ""
storage_require_driver: true
storage_force: false
storage_expandable: true
