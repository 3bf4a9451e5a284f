---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Provision and report the result
  block:
    - name: Create or update the StorageClass
      robustmq.placement_center.pc_apply:
        storage: "{{ storage_options }}"
        # make reference writes the remaining options of pc_apply.
        force: "{{ storage_force }}"
      register: storage_applied

    - name: Pass the planned StorageClass on to the statefulset role in check mode
      ansible.builtin.set_fact:
        storage_planned: "{{ storage_planned | default({}) | combine({storage_class: storage_plan}) }}"
      vars:
        storage_plan: {options: "{{ storage_options }}", force: "{{ storage_force | bool }}"}
      when: ansible_check_mode and storage_applied is changed
  always:
    - name: Save the outcome as a job artifact
      ansible.builtin.set_stats:
        aggregate: false
        data:
          placement_center_deploy: "{{ [storage_applied | default({})] | robustmq.placement_center.outcome(inventory_hostname) }}"

    - name: Show the summary
      robustmq.placement_center.pc_summary:
        operation: deploy
        results: ["{{ storage_applied | default({}) }}"]
