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
