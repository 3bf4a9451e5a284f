---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Replace a volume and report the result
  block:
    - name: Replace the member's volume
      robustmq.placement_center.pc_replace_member:
        # make reference writes the remaining options of pc_replace_member.
        namespace: "{{ replace_member_namespace }}"
        name: "{{ replace_member_name }}"
        profile: "{{ replace_member_profile }}"
        confirm: "{{ replace_member_confirm | default(omit) }}"
        stable_seconds: "{{ replace_member_stable_seconds | default(omit) }}"
        step_timeout: "{{ replace_member_step_timeout | default(omit) }}"
        wait_patience: "{{ replace_member_wait_patience | default(omit) }}"
        max_lag: "{{ replace_member_max_lag | default(_replace_member_max_lag) }}"
        ordinal: "{{ replace_member_ordinal }}"
        gather: "{{ replace_member_gather }}"
        snapshot_class: "{{ replace_member_snapshot_class | default(omit) }}"
        rclone_image: "{{ replace_member_rclone_image | default(omit) }}"
        mover_resources: "{{ replace_member_mover_resources | default(_replace_member_mover_resources) }}"
        discard: "{{ replace_member_discard }}"
        discard_messages: "{{ replace_member_discard_messages | default(omit) }}"
        node_off: "{{ replace_member_node_off | default(omit) }}"
        fill: "{{ replace_member_fill | default(omit) }}"
        seed_from: "{{ replace_member_seed_from | default(_replace_member_seed_from) }}"
        receipt_dest: "{{ replace_member_receipt_dest | default(omit) }}"
      register: replace_member_result
  always:
    - name: Save the outcome as a job artifact
      ansible.builtin.set_stats:
        aggregate: false
        data:
          placement_center_replace_member: "{{ [replace_member_result | default({})] | robustmq.placement_center.outcome(inventory_hostname) }}"

    - name: Show the summary
      robustmq.placement_center.pc_summary:
        operation: replace_member
        namespace: "{{ replace_member_namespace }}"
        name: "{{ replace_member_name }}"
        results: ["{{ replace_member_result | default({}) }}"]
