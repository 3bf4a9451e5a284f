---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Delete the schedules
  ansible.builtin.include_role:
    name: robustmq.placement_center.schedule
    rolespec_validate: false  # rejects omit before ansible-core 2.19; the role's first task checks the variables
  vars:
    schedule_namespace: "{{ destroy_namespace }}"
    schedule_name: "{{ destroy_name }}"
    schedule_schedules: {}

- name: Delete the alerts
  ansible.builtin.include_role:
    name: robustmq.placement_center.monitoring
    rolespec_validate: false
  vars:
    monitoring_namespace: "{{ destroy_namespace }}"
    monitoring_name: "{{ destroy_name }}"
    monitoring_enabled: false

- name: Delete the retained volumes
  robustmq.placement_center.pc_backup:
    namespace: "{{ destroy_namespace }}"
    name: "{{ destroy_name }}"
    confirm: "{{ destroy_confirm }}"
    delete_kept: "{{ destroy_done.kept | map(attribute='volume') | list }}"
  register: destroy_volumes
  when: destroy_done.kept | length > 0 and not ansible_check_mode  # in check mode, the PVCs still use them
