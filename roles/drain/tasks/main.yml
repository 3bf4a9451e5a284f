---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Drain the nodes and report the result
  block:
    - name: Move the members off the nodes, one at a time
      robustmq.placement_center.pc_restart:
        final_stable_seconds: "{{ 0 if drain_stable_seconds | default(omit) == omit else omit }}"
        # make reference writes the remaining options of pc_restart.
        namespace: "{{ drain_namespace }}"
        name: "{{ drain_name }}"
        profile: "{{ drain_profile }}"
        stable_seconds: "{{ drain_stable_seconds | default(omit) }}"
        step_timeout: "{{ drain_step_timeout | default(omit) }}"
        wait_patience: "{{ drain_wait_patience | default(omit) }}"
        max_lag: "{{ drain_max_lag | default(_drain_max_lag) }}"
        min_free_percent: "{{ drain_min_free_percent | default(omit) }}"
        write_probe: "{{ drain_write_probe }}"
        mqtt_secret: "{{ drain_mqtt_secret | default(omit) }}"
        nodes: "{{ drain_nodes }}"
        cordon: "{{ drain_cordon }}"
        receipt_dest: "{{ drain_receipt_dest | default(omit) }}"
      register: drain_result
  always:
    - name: Save the outcome as a job artifact
      ansible.builtin.set_stats:
        aggregate: false
        data:
          placement_center_drain: "{{ [drain_result | default({})] | robustmq.placement_center.outcome(inventory_hostname) }}"

    - name: Show the summary
      robustmq.placement_center.pc_summary:
        operation: drain
        namespace: "{{ drain_namespace }}"
        name: "{{ drain_name }}"
        results: ["{{ drain_result | default({}) }}"]
