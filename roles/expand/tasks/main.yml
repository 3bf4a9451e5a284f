---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Expand the PVCs and report the result
  block:
    - name: Expand the PVCs one at a time, then update the volume claim template
      robustmq.placement_center.pc_pvc_grow:
        # make reference writes the remaining options of pc_pvc_grow.
        namespace: "{{ expand_namespace }}"
        name: "{{ expand_name }}"
        profile: "{{ expand_profile }}"
        size: "{{ expand_size | default(omit) }}"
        restart: "{{ expand_restart }}"
        measure: "{{ expand_measure }}"
        stable_seconds: "{{ expand_stable_seconds | default(omit) }}"
        step_timeout: "{{ expand_step_timeout | default(omit) }}"
        wait_patience: "{{ expand_wait_patience | default(omit) }}"
        max_lag: "{{ expand_max_lag | default(_expand_max_lag) }}"
        broker_size: "{{ expand_broker_size | default(omit) }}"
        receipt_dest: "{{ expand_receipt_dest | default(omit) }}"
      register: expand_grown
  always:
    - name: Save the outcome as a job artifact
      ansible.builtin.set_stats:
        aggregate: false
        data:
          placement_center_expand: "{{ [expand_grown | default({})] | robustmq.placement_center.outcome(inventory_hostname) }}"

    - name: Show the summary
      robustmq.placement_center.pc_summary:
        operation: expand
        namespace: "{{ expand_namespace }}"
        name: "{{ expand_name }}"
        results: ["{{ expand_grown | default({}) }}"]
