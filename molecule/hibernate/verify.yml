---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Check the hibernated cluster
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Read the cluster's health
      robustmq.placement_center.pc_health: {namespace: "{{ scenario_namespace }}"}
      register: health
      failed_when: "'asleep' not in health.reasons | map(attribute='code')"

- name: Wake the members
  ansible.builtin.import_playbook: robustmq.placement_center.wake

- name: Verify the cluster with an independent observer
  ansible.builtin.import_playbook: ../shared/verify_health.yml
