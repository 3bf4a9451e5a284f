---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Deploy placement-center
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
    # These tasks only load options, because all parts are planned together before any part is written.
    - name: Load the StorageClass options
      ansible.builtin.include_role: {name: robustmq.placement_center.storage, tasks_from: options, public: true}
    - name: Load the configuration options
      ansible.builtin.include_role: {name: robustmq.placement_center.config, tasks_from: options, public: true}
    - name: Load the StatefulSet options
      ansible.builtin.include_role: {name: robustmq.placement_center.statefulset, tasks_from: options, public: true}
    - name: Prepare check mode or the real run
      ansible.builtin.import_tasks: "tasks/deploy_{{ 'check_mode' if ansible_check_mode else 'real_run' }}.yml"
  tasks:
    - name: Run the role
      ansible.builtin.import_role:
        name: "robustmq.placement_center.{{ 'preflight' if ansible_check_mode else 'statefulset' }}"
        rolespec_validate: false  # see tasks/first.yml
      vars:
        statefulset_storage: "{{ storage_options if pc_shared_managed else omit }}"
        statefulset_config: "{{ omit if statefulset_adopt else config_options }}"  # an adopted StatefulSet keeps its configuration
        preflight_storage: "{{ storage_options if pc_shared_managed else omit }}"
        preflight_config: "{{ config_options }}"
        preflight_statefulset: "{{ statefulset_options }}"
    - name: Check the deletion protection in check mode
      ansible.builtin.import_tasks: "tasks/{{ 'check_protection' if ansible_check_mode else 'nothing' }}.yml"
