---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Set up monitoring and report the result
  block:
    - name: Write the objects and files
      robustmq.placement_center.pc_monitoring:
        apply: true
        # make reference writes the remaining options of pc_monitoring.
        namespace: "{{ monitoring_namespace }}"
        name: "{{ monitoring_name }}"
        profile: "{{ monitoring_profile }}"
        http_clients: "{{ monitoring_http_clients }}"
        signing_key_file: "{{ monitoring_signing_key_file | default(omit) }}"
        backup_max_age: "{{ monitoring_backup_max_age | default(omit) }}"
        proof_max_age: "{{ monitoring_proof_max_age | default(omit) }}"
        enabled: "{{ monitoring_enabled }}"
        dest: "{{ monitoring_dest | default(omit) }}"
        runbook_url: "{{ monitoring_runbook_url | default(omit) }}"
        selector_labels: "{{ monitoring_selector_labels | default(_monitoring_selector_labels) }}"
      register: monitoring_plan
  always:
    - name: Save the outcome as a job artifact
      ansible.builtin.set_stats:
        aggregate: false
        data:
          placement_center_monitoring: >-
            {{ [monitoring_plan | default({})] | robustmq.placement_center.outcome(inventory_hostname) }}

    - name: Show the summary
      robustmq.placement_center.pc_summary:
        operation: monitoring
        namespace: "{{ monitoring_namespace }}"
        name: "{{ monitoring_name }}"
        results: "{{ [monitoring_plan | default({})] }}"
