---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Restart the members and report the result
  block:
    - name: Restart the members one at a time
      robustmq.placement_center.pc_restart:
        # make reference writes the remaining options of pc_restart.
        namespace: "{{ restart_namespace }}"
        name: "{{ restart_name }}"
        profile: "{{ restart_profile }}"
        stable_seconds: "{{ restart_stable_seconds | default(omit) }}"
        step_timeout: "{{ restart_step_timeout | default(omit) }}"
        wait_patience: "{{ restart_wait_patience | default(omit) }}"
        max_lag: "{{ restart_max_lag | default(_restart_max_lag) }}"
        min_free_percent: "{{ restart_min_free_percent | default(omit) }}"
        write_probe: "{{ restart_write_probe }}"
        mqtt_secret: "{{ restart_mqtt_secret | default(omit) }}"
        ordinal: "{{ restart_ordinal | default(_restart_ordinal) }}"
        receipt_dest: "{{ restart_receipt_dest | default(omit) }}"
      register: restart_result
  always:
    - name: Save the outcome as a job artifact
      ansible.builtin.set_stats:
        aggregate: false
        data:
          placement_center_restart: "{{ [restart_result | default({})] | robustmq.placement_center.outcome(inventory_hostname) }}"

    - name: Show the summary
      robustmq.placement_center.pc_summary:
        operation: restart
        namespace: "{{ restart_namespace }}"
        name: "{{ restart_name }}"
        results: ["{{ restart_result | default({}) }}"]
