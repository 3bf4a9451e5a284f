---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Show the status of many placement-center clusters
  hosts: "{{ lookup('robustmq.placement_center.targets', pc_hosts | default('') | robustmq.placement_center.structured('localhost')) }}"
  connection: local
  become: false
  gather_facts: false
  strategy: linear  # the strategy "free" would ignore run_once
  vars_files: [vars/names.yml]
  pre_tasks:
    - name: Check the variables that apply to all clusters  # noqa: run-once[task]
      robustmq.placement_center.pc_variables:
        role: fleet
      run_once: true
  # The role checks and reads each host's variables itself, so that one host's error stays in its row.
  roles:
    - role: robustmq.placement_center.fleet
      run_once: true  # also applies to Ansible's validation of the role's arguments
