---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Wake and report the result
  block:
    - name: Start the members and check their health
      robustmq.placement_center.pc_hibernate:
        state: awake
        # make reference writes the remaining options of pc_hibernate.
        namespace: "{{ wake_namespace }}"
        name: "{{ wake_name }}"
        profile: "{{ wake_profile }}"
        confirm: "{{ wake_confirm | default(omit) }}"
        stable_seconds: "{{ wake_stable_seconds | default(omit) }}"
        step_timeout: "{{ wake_step_timeout | default(omit) }}"
        wait_patience: "{{ wake_wait_patience | default(omit) }}"
        max_lag: "{{ wake_max_lag | default(_wake_max_lag) }}"
        receipt_dest: "{{ wake_receipt_dest | default(omit) }}"
      register: wake_result
  always:
    - name: Save the outcome as a job artifact
      ansible.builtin.set_stats:
        aggregate: false
        data:
          placement_center_wake: "{{ [wake_result | default({})] | robustmq.placement_center.outcome(inventory_hostname) }}"

    - name: Show the summary
      robustmq.placement_center.pc_summary:
        operation: wake
        namespace: "{{ wake_namespace }}"
        name: "{{ wake_name }}"
        results: ["{{ wake_result | default({}) }}"]
