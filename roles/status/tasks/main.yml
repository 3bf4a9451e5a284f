---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Check the cluster and report the result
  vars:
    status_results:  # the outcome is the first failure, or else the last result
      - "{{ {} if status_health | default({}) is failed else status_placement | default({}) }}"
      - "{{ status_health | default({}) }}"
    status_data: >-
      {{ {'status_health': status_health | default({})}
         | combine({'status_placement': status_placement} if status_placement.concerns is defined else {}) }}
  block:
    - name: Check the cluster's health
      robustmq.placement_center.pc_health:
        protection: true
        metrics_dest: "{{ status_metrics_dest or ('' if status_format | robustmq.placement_center.canonical('format') == 'openmetrics' else omit) }}"
        show: "{{ status_format | robustmq.placement_center.canonical('format') == 'screen' }}"
        # make reference writes the remaining options of pc_health.
        namespace: "{{ status_namespace }}"
        name: "{{ status_name }}"
        profile: "{{ status_profile }}"
        max_lag: "{{ status_max_lag | default(_status_max_lag) }}"
        min_free_percent: "{{ status_min_free_percent | default(omit) }}"
        measure_timeout: "{{ status_measure_timeout }}"
        content: "{{ status_content | default(omit) }}"
        checks: "{{ status_checks }}"
        mqtt_secret: "{{ status_mqtt_secret | default(omit) }}"
        signing_key_file: "{{ status_signing_key_file | default(omit) }}"
        backup_max_age: "{{ status_backup_max_age | default(omit) }}"
        proof_max_age: "{{ status_proof_max_age | default(omit) }}"
        repository: "{{ status_repository | default(omit) }}"
        probe: "{{ status_probe | default(_status_probe) }}"
        must_pass: "{{ status_must_pass }}"
      register: status_health

    - name: Check the placement of the members on nodes
      robustmq.placement_center.pc_placement:
        show: "{{ status_format | robustmq.placement_center.canonical('format') == 'screen' }}"
        # make reference writes the remaining options of pc_placement.
        namespace: "{{ status_namespace }}"
        name: "{{ status_name }}"
        profile: "{{ status_profile }}"
        what_if: "{{ status_what_if }}"
      register: status_placement
      when: status_health.members | length > 0
  always:
    - name: Save the outcome as a job artifact
      ansible.builtin.set_stats:
        aggregate: false
        data:
          placement_center_status: "{{ status_results | robustmq.placement_center.outcome(inventory_hostname) }}"

    - name: Show the summary
      robustmq.placement_center.pc_summary:
        operation: status
        namespace: "{{ status_namespace }}"
        name: "{{ status_name }}"
        results: "{{ status_results }}"
        screen_shown: "{{ status_format | robustmq.placement_center.canonical('format') == 'screen' }}"
        data: "{{ status_data if status_format | robustmq.placement_center.canonical('format') == 'json' else {} }}"
