---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Scale and report the result
  block:
    - name: Add or remove members
      robustmq.placement_center.pc_scale:
        # make reference writes the remaining options of pc_scale.
        namespace: "{{ scale_namespace }}"
        name: "{{ scale_name }}"
        profile: "{{ scale_profile }}"
        replicas: "{{ scale_replicas | default(_scale_replicas) }}"
        force: "{{ scale_force }}"
        confirm: "{{ scale_confirm | default(omit) }}"
        stable_seconds: "{{ scale_stable_seconds | default(omit) }}"
        step_timeout: "{{ scale_step_timeout | default(omit) }}"
        wait_patience: "{{ scale_wait_patience | default(omit) }}"
        max_lag: "{{ scale_max_lag | default(_scale_max_lag) }}"
        gather: "{{ scale_gather }}"
        snapshot_class: "{{ scale_snapshot_class | default(omit) }}"
        rclone_image: "{{ scale_rclone_image | default(omit) }}"
        mover_resources: "{{ scale_mover_resources | default(_scale_mover_resources) }}"
        discard_messages: "{{ scale_discard_messages | default(omit) }}"
        receipt_dest: "{{ scale_receipt_dest | default(omit) }}"
      register: scale_result
  always:
    - name: Save the outcome as a job artifact
      ansible.builtin.set_stats:
        aggregate: false
        data:
          placement_center_scale: "{{ [scale_result | default({})] | robustmq.placement_center.outcome(inventory_hostname) }}"

    - name: Show the summary
      robustmq.placement_center.pc_summary:
        operation: scale
        namespace: "{{ scale_namespace }}"
        name: "{{ scale_name }}"
        results: ["{{ scale_result | default({}) }}"]
