---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Move the raft leaders and report the result
  block:
    - name: Move all raft leaders to one member
      robustmq.placement_center.pc_gather:
        # make reference writes the remaining options of pc_gather.
        namespace: "{{ gather_namespace }}"
        name: "{{ gather_name }}"
        profile: "{{ gather_profile }}"
        confirm: "{{ gather_confirm | default(omit) }}"
        stable_seconds: "{{ gather_stable_seconds | default(omit) }}"
        step_timeout: "{{ gather_step_timeout | default(omit) }}"
        wait_patience: "{{ gather_wait_patience | default(omit) }}"
        max_lag: "{{ gather_max_lag | default(_gather_max_lag) }}"
        snapshot_class: "{{ gather_snapshot_class | default(omit) }}"
        rclone_image: "{{ gather_rclone_image | default(omit) }}"
        mover_resources: "{{ gather_mover_resources | default(_gather_mover_resources) }}"
        discard_messages: "{{ gather_discard_messages | default(omit) }}"
        receipt_dest: "{{ gather_receipt_dest | default(omit) }}"
      register: gather_result
  always:
    - name: Save the outcome as a job artifact
      ansible.builtin.set_stats:
        aggregate: false
        data:
          placement_center_gather: "{{ [gather_result | default({})] | robustmq.placement_center.outcome(inventory_hostname) }}"

    - name: Show the summary
      robustmq.placement_center.pc_summary:
        operation: gather
        namespace: "{{ gather_namespace }}"
        name: "{{ gather_name }}"
        results: ["{{ gather_result | default({}) }}"]
