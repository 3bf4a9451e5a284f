# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
restore_namespace: robustmq
restore_name: placement-center
restore_profile: auto
restore_admin_secret: ""
restore_confirm_name: ""
restore_step_timeout: 900
restore_repository: ""
restore_secret: ""
restore_mover_resources: {}
restore_backup_id: ""
restore_confirm_id: ""
restore_rollback: false
restore_again: false
restore_clone: false
restore_accept_unsigned: false
restore_backup_after: false
