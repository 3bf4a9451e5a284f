---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Back up the restored cluster
  ansible.builtin.include_role:
    name: robustmq.placement_center.backup
    rolespec_validate: false  # rejects omit before ansible-core 2.19; the role's first task checks the variables
  vars:
    backup_namespace: "{{ restore_namespace }}"
    backup_name: "{{ restore_name }}"
    backup_profile: "{{ restore_profile }}"
    backup_list_kept: false
    backup_rotate_password: false
    backup_delete_kept: []
