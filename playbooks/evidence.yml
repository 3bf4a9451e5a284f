---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Collect a support bundle for placement-center
  hosts: "{{ lookup('robustmq.placement_center.targets', pc_hosts | default('') | robustmq.placement_center.structured('localhost')) }}"
  connection: local
  become: false
  gather_facts: false
  vars_files: [vars/names.yml]
  module_defaults:
    group/robustmq.placement_center.all: "{{ pc_shared_connection }}"
  pre_tasks:
    - name: Check the variables
      ansible.builtin.import_tasks: tasks/first.yml
  tasks:
    - name: Run the role
      ansible.builtin.import_role:
        name: robustmq.placement_center.evidence
        rolespec_validate: false  # see tasks/first.yml
