---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Recover placement-center
  hosts: "{{ lookup('robustmq.placement_center.targets', pc_hosts | default('') | robustmq.placement_center.structured('localhost')) }}"
  connection: local
  become: false
  gather_facts: false
  vars_files: [vars/names.yml]
  module_defaults:
    group/robustmq.placement_center.all: "{{ pc_shared_connection }}"
    group/robustmq.placement_center.labels: "{{ pc_shared_labels }}"
    group/robustmq.placement_center.pods: "{{ pc_shared_pods }}"
  pre_tasks:
    - name: Look at the variables
      ansible.builtin.import_tasks: tasks/first.yml
  roles:
    - role: robustmq.placement_center.recover
  tasks:
    - name: Deploy on the volumes that are left
      when: "'deploy' in recover_result.then"
      block:
        - name: Know the options of the volumes
          ansible.builtin.include_role: {name: robustmq.placement_center.storage, tasks_from: options, public: true}

        - name: Know the options of the configuration
          ansible.builtin.include_role: {name: robustmq.placement_center.config, tasks_from: options, public: true}

        - name: Start the members, and prove them
          ansible.builtin.include_role:
            name: robustmq.placement_center.statefulset
          vars:
            statefulset_storage: "{{ storage_options if pc_shared_managed else omit }}"
            statefulset_config: "{{ config_options }}"
