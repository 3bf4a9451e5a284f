---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Verify the cluster with an independent observer
  ansible.builtin.import_playbook: ../shared/whole.yml

- name: Verify
  hosts: localhost
  gather_facts: false
  tasks:
    - name: List the backups
      robustmq.placement_center.pc_backup_info: {namespace: "{{ scenario_namespace }}"}
      register: known

    - name: Assert that one verified backup exists
      ansible.builtin.assert:
        that: known.backups | length == 1 and known.newest.level == 2
