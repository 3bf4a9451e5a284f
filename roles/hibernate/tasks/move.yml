---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Check that the last backup can start and that its repository opens, while the broker still serves
  ansible.builtin.include_role:
    name: robustmq.placement_center.backup
    rolespec_validate: false  # rejects omit before ansible-core 2.19; the role's first task checks the variables
    apply: {check_mode: true}
  vars: &last_backup
    backup_namespace: "{{ hibernate_namespace }}"
    backup_name: "{{ hibernate_name }}"
    backup_profile: "{{ hibernate_profile }}"
    backup_method: restic  # another Kubernetes cluster cannot read VolumeSnapshots
    backup_verify: true
    backup_list_kept: false
    backup_rotate_password: false
    backup_delete_kept: []
    _backup_open_storage: true
  when: hibernate_planned.served and not ansible_check_mode

- name: Stop the broker, and keep it stopped
  robustmq.placement_center.pc_hibernate:
    state: moving
    namespace: "{{ hibernate_namespace }}"
    name: "{{ hibernate_name }}"
    profile: "{{ hibernate_profile }}"
    step_timeout: "{{ hibernate_step_timeout | default(omit) }}"
  register: hibernate_stopped

- name: Take the last backup
  ansible.builtin.include_role:
    name: robustmq.placement_center.backup
    rolespec_validate: false
  vars: *last_backup
  when: hibernate_planned.served
