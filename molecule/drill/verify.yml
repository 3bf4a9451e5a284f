---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Verify the cluster with an independent observer
  ansible.builtin.import_playbook: ../shared/verify_health.yml

- name: Verify
  hosts: localhost
  gather_facts: false
  tasks:
    - name: List the backups
      robustmq.placement_center.pc_backup_info: {namespace: "{{ scenario_namespace }}"}
      register: backup_info

    - name: Assert that the backup passed the restore test
      ansible.builtin.assert:
        that: backup_info.newest.level == 3
