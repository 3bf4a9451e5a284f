---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# The statefulset role also uses this file, so that members are always updated in the same way.
- name: Update the members and handle a failure
  block:
    - name: Update the members one at a time
      robustmq.placement_center.pc_partition_step:
        to: "{{ upgrade_canary | robustmq.placement_center.given(false) | ternary('canary', 'all') }}"
        lease_holder: "{{ upgrade_lease_holder | default(omit) }}"
        update_broker: "{{ upgrade_includes_broker | default(false) }}"
        planned_image: "{{ upgrade_image | default(omit, true) }}"
        # make reference writes the remaining options of pc_partition_step.
        namespace: "{{ upgrade_namespace }}"
        name: "{{ upgrade_name }}"
        profile: "{{ upgrade_profile }}"
        stable_seconds: "{{ upgrade_stable_seconds | default(omit) }}"
        step_timeout: "{{ upgrade_step_timeout | default(omit) }}"
        wait_patience: "{{ upgrade_wait_patience | default(omit) }}"
        max_lag: "{{ upgrade_max_lag | default(_upgrade_max_lag) }}"
        min_free_percent: "{{ upgrade_min_free_percent }}"
        in_place: "{{ upgrade_in_place }}"
        write_probe: "{{ upgrade_write_probe }}"
        mqtt_secret: "{{ upgrade_mqtt_secret | default(omit) }}"
        max_write_gap_ms: "{{ upgrade_max_write_gap_ms | default(omit) }}"
        rest_partition: "{{ upgrade_rest_partition }}"
        signing_key_file: "{{ upgrade_signing_key_file | default(omit) }}"
        receipt_dest: "{{ upgrade_receipt_dest | default(omit) }}"
      register: upgrade_steps
  rescue:
    - name: Clear the rollback note of an earlier cluster
      ansible.builtin.set_fact:
        upgrade_rollback_note: ""

    # This runs before the rollback, which deletes the broken pod and its logs.
    - name: Collect a support bundle
      ansible.builtin.include_role:
        name: robustmq.placement_center.evidence
        tasks_from: after_failure
      vars:
        evidence_namespace: "{{ upgrade_namespace }}"
        evidence_name: "{{ upgrade_name }}"
        evidence_profile: "{{ upgrade_profile }}"
        evidence_dest: "{{ upgrade_evidence_dest }}"
      when: upgrade_evidence | robustmq.placement_center.given(true) and not ansible_check_mode

    - name: Roll back if requested
      when: upgrade_on_failure | robustmq.placement_center.canonical('on_failure') == 'rollback' and upgrade_steps.state | default('') == 'held'
      block:
        - name: Roll back the members
          robustmq.placement_center.pc_rollback:
            namespace: "{{ upgrade_namespace }}"
            name: "{{ upgrade_name }}"
            profile: "{{ upgrade_profile }}"
            stable_seconds: "{{ upgrade_stable_seconds | default(omit) }}"
            step_timeout: "{{ upgrade_step_timeout | default(omit) }}"
            wait_patience: "{{ upgrade_wait_patience | default(omit) }}"
            max_lag: "{{ upgrade_max_lag | default(_upgrade_max_lag) }}"
            min_free_percent: "{{ upgrade_min_free_percent }}"
            in_place: "{{ upgrade_in_place }}"
            write_probe: "{{ upgrade_write_probe }}"
            mqtt_secret: "{{ upgrade_mqtt_secret | default(omit) }}"
            receipt_dest: "{{ upgrade_receipt_dest | default(omit) }}"
          register: upgrade_rolled_back

        - name: Record that the rollback succeeded
          ansible.builtin.set_fact:
            upgrade_rollback_note: The members were rolled back to the previous revision.
      rescue:
        - name: Record why the rollback failed
          ansible.builtin.set_fact:
            upgrade_rollback_note: "The rollback failed: {{ upgrade_rolled_back.msg | default('No reason was given.') }}"

    - name: Fail with the original error
      robustmq.placement_center.pc_summary:
        results: ["{{ upgrade_steps }}"]
        fail: "{{ [upgrade_steps.msg, upgrade_rollback_note, evidence_note | default('') if upgrade_evidence else ''] | select | join(' ') }}"
