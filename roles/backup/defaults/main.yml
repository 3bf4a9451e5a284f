# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
backup_namespace: robustmq
backup_name: placement-center
backup_profile: auto
backup_snapshot_class: ""
backup_verify: true
backup_allow_small: false
backup_repository: ""
backup_secret: ""
backup_grade_c: false
backup_mover_resources: {}
