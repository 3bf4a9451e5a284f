---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Fence and report the result
  block:
    - name: Stop the member, or let it start again
      robustmq.placement_center.pc_fence:
        # make reference writes the remaining options of pc_fence.
        namespace: "{{ fence_namespace }}"
        name: "{{ fence_name }}"
        profile: "{{ fence_profile }}"
        stable_seconds: "{{ fence_stable_seconds | default(omit) }}"
        step_timeout: "{{ fence_step_timeout | default(omit) }}"
        wait_patience: "{{ fence_wait_patience | default(omit) }}"
        max_lag: "{{ fence_max_lag | default(_fence_max_lag) }}"
        ordinal: "{{ fence_ordinal }}"
        fenced: "{{ fence_fenced }}"
        snapshot_class: "{{ fence_snapshot_class | default(omit) }}"
        rclone_image: "{{ fence_rclone_image | default(omit) }}"
        mover_resources: "{{ fence_mover_resources | default(_fence_mover_resources) }}"
        discard_messages: "{{ fence_discard_messages | default(omit) }}"
        receipt_dest: "{{ fence_receipt_dest | default(omit) }}"
      register: fence_result
  always:
    - name: Save the outcome as a job artifact
      ansible.builtin.set_stats:
        aggregate: false
        data:
          placement_center_fence: "{{ [fence_result | default({})] | robustmq.placement_center.outcome(inventory_hostname) }}"

    - name: Show the summary
      robustmq.placement_center.pc_summary:
        operation: fence
        namespace: "{{ fence_namespace }}"
        name: "{{ fence_name }}"
        results: ["{{ fence_result | default({}) }}"]
