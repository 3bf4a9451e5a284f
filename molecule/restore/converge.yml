---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Restore
  hosts: localhost
  gather_facts: false
  pre_tasks:
    - name: List the backups
      robustmq.placement_center.pc_backup_info: {namespace: "{{ scenario_namespace }}"}
      register: backup_info
  roles:
    - role: robustmq.placement_center.restore
      vars:
        restore_namespace: "{{ scenario_namespace }}"
        restore_backup_id: "{{ backup_info.newest.id }}"
        restore_confirm_name: placement-center
        restore_confirm_id: "{{ backup_info.newest.id }}"
        restore_stable_seconds: 1
