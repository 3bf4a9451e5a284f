---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Provision and report the result
  block:
    - name: Create or update the ConfigMaps
      robustmq.placement_center.pc_apply:
        config: "{{ config_options }}"
        # make reference writes the remaining options of pc_apply.
        namespace: "{{ config_namespace }}"
        name: "{{ config_name }}"
        profile: "{{ config_profile }}"
        replicas: "{{ config_replicas | default(_config_replicas) }}"
        cluster_domain: "{{ config_cluster_domain }}"
        force: "{{ config_force }}"
      register: config_applied

    - name: Pass the planned ConfigMaps on to the statefulset role in check mode
      ansible.builtin.set_fact:
        config_planned: "{{ config_planned | default({}) | combine({config_namespace ~ '/' ~ config_name: config_plan}) }}"
      vars:
        config_plan: {options: "{{ config_options }}", force: "{{ config_force | bool }}"}
      when: ansible_check_mode and config_applied is changed
      no_log: true  # the settings can contain secrets
  always:
    - name: Save the outcome as a job artifact
      ansible.builtin.set_stats:
        aggregate: false
        data:
          placement_center_deploy: "{{ [config_applied | default({})] | robustmq.placement_center.outcome(inventory_hostname) }}"

    - name: Show the summary
      robustmq.placement_center.pc_summary:
        operation: deploy
        namespace: "{{ config_namespace }}"
        name: "{{ config_name }}"
        results: ["{{ config_applied | default({}) }}"]
