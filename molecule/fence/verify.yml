---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Check the fenced cluster
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Read the cluster's health
      robustmq.placement_center.pc_health: {namespace: "{{ scenario_namespace }}"}
      register: health
      failed_when: "'member_fenced' not in health.reasons | map(attribute='code')"

- name: Lift the fence
  ansible.builtin.import_playbook: robustmq.placement_center.fence
  vars:
    pc_ordinal: 2
    pc_fence: false

- name: Verify the cluster with an independent observer
  ansible.builtin.import_playbook: ../shared/verify_health.yml
