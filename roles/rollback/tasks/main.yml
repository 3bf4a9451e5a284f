---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Roll back and report the result
  vars:
    rollback_results: >-
      {{ [rollback_offline | default({}), rollback_rest | default({}) if rollback_offline | default({}) is not failed else {}]
         if (rollback_steps | default({})).offline | default(false) else [rollback_steps | default({})] }}
    rollback_failure: "{{ (rollback_results | select('failed') | list + [{}]) | first }}"
    rollback_variables_note: >-
      Undo the change in your variables too, such as the new image. Otherwise the next run of deploy or upgrade applies that change again.
  block:
    - name: Roll back the members
      robustmq.placement_center.pc_rollback:
        revision: "{{ rollback_revision | default(omit, true) }}"
        defer_offline: true
        # make reference writes the remaining options of pc_rollback.
        namespace: "{{ rollback_namespace }}"
        name: "{{ rollback_name }}"
        profile: "{{ rollback_profile }}"
        stable_seconds: "{{ rollback_stable_seconds | default(omit) }}"
        step_timeout: "{{ rollback_step_timeout | default(omit) }}"
        wait_patience: "{{ rollback_wait_patience | default(omit) }}"
        max_lag: "{{ rollback_max_lag | default(_rollback_max_lag) }}"
        min_free_percent: "{{ rollback_min_free_percent | default(omit) }}"
        update_broker: "{{ rollback_update_broker }}"
        in_place: "{{ rollback_in_place }}"
        write_probe: "{{ rollback_write_probe }}"
        mqtt_secret: "{{ rollback_mqtt_secret | default(omit) }}"
        rest_partition: "{{ rollback_rest_partition }}"
        unfinished_only: "{{ rollback_unfinished_only }}"
        signing_key_file: "{{ rollback_signing_key_file | default(omit) }}"
        receipt_dest: "{{ rollback_receipt_dest | default(omit) }}"
      register: rollback_steps

    - name: Continue with an offline rollback if one is needed
      ansible.builtin.include_tasks: "{{ 'offline' if rollback_steps.offline else 'nothing' }}.yml"
  rescue:
    - name: Collect a support bundle
      ansible.builtin.include_role:
        name: robustmq.placement_center.evidence
        tasks_from: after_failure
      vars:
        evidence_namespace: "{{ rollback_namespace }}"
        evidence_name: "{{ rollback_name }}"
        evidence_profile: "{{ rollback_profile }}"
        evidence_dest: "{{ rollback_evidence_dest }}"
      when: rollback_evidence | robustmq.placement_center.given(true) and not ansible_check_mode and rollback_failure.reason | default('') != 'not_confirmed'

    - name: Fail with the original error
      robustmq.placement_center.pc_summary:
        results: ["{{ rollback_failure }}"]
        fail: "{{ [rollback_failure.msg, evidence_note | default('') if rollback_evidence else ''] | select | join(' ') }}"
  always:
    - name: Save the outcome as a job artifact
      ansible.builtin.set_stats:
        aggregate: false
        data:
          placement_center_rollback: &artifact "{{ rollback_results | robustmq.placement_center.outcome(inventory_hostname, evidence_archive | default({})) }}"

    - name: Show the summary
      robustmq.placement_center.pc_summary:
        operation: rollback
        namespace: "{{ rollback_namespace }}"
        name: "{{ rollback_name }}"
        artifact: *artifact
        results: "{{ rollback_results }}"
        notes:
          - "{{ rollback_variables_note if rollback_results | select('changed') | list else '' }}"
          - >-
            {{ evidence_note | default('') if rollback_failure and not ansible_check_mode and rollback_failure.reason | default('') != 'not_confirmed'
               and rollback_evidence | robustmq.placement_center.given(true) else '' }}
