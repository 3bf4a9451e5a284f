---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Update placement-center
  hosts: "{{ lookup('robustmq.placement_center.targets', pc_hosts | default('') | robustmq.placement_center.structured('localhost')) }}"
  connection: local
  become: false
  # With one inventory host per cluster, clusters are handled in waves. No wave starts after a cluster has failed.
  serial: "{{ pc_serial | default('') | robustmq.placement_center.structured(['100%']) }}"
  max_fail_percentage: 0
  gather_facts: false
  vars_files: [vars/names.yml]
  module_defaults:
    group/robustmq.placement_center.all: "{{ pc_shared_connection }}"
    group/robustmq.placement_center.labels: "{{ pc_shared_labels }}"
    group/robustmq.placement_center.pods: "{{ pc_shared_pods }}"
  pre_tasks:
    - name: Check the variables
      ansible.builtin.import_tasks: tasks/first.yml
    - name: Check that no cluster failed in an earlier wave
      ansible.builtin.include_tasks: "tasks/{{ 'wave_guard' if ansible_play_hosts_all | difference(ansible_play_hosts) else 'nothing' }}.yml"
  tasks:
    - name: Run the role
      ansible.builtin.import_role:
        name: robustmq.placement_center.upgrade
        rolespec_validate: false  # see tasks/first.yml
