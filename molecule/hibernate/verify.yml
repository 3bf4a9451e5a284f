---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: See what it has left
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Ask for its health
      robustmq.placement_center.pc_health: {namespace: "{{ scenario_namespace }}"}
      register: health
      failed_when: "'asleep' not in health.reasons | map(attribute='code')"

- name: Wake them
  ansible.builtin.import_playbook: robustmq.placement_center.wake

- name: Ask an observer
  ansible.builtin.import_playbook: ../shared/whole.yml
