---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# Shared with the role statefulset: there is one way in which a member is ever replaced.
- name: Move the members, one at a time, each behind proof
  block:
    - name: Move them
      robustmq.placement_center.pc_partition_step:
        namespace: "{{ upgrade_namespace }}"
        name: "{{ upgrade_name }}"
        profile: "{{ upgrade_profile }}"
        to: "{{ upgrade_canary | robustmq.placement_center.given(false) | ternary('canary', 'all') }}"
        in_place: "{{ upgrade_in_place }}"
        stable_seconds: "{{ upgrade_stable_seconds | default(omit) }}"
        step_timeout: "{{ upgrade_step_timeout | default(omit) }}"
        wait_patience: "{{ upgrade_wait_patience | default(omit) }}"
        max_lag: "{{ upgrade_max_lag | default(omit) }}"
        min_free_percent: "{{ upgrade_min_free_percent }}"
        write_probe: "{{ upgrade_write_probe }}"
        pause_writes: "{{ upgrade_pause_writes | default(omit) }}"
        receipt_dest: "{{ upgrade_receipt_dest | default(omit) }}"
        max_write_gap_ms: "{{ upgrade_max_write_gap_ms | default(omit) }}"
        rest_partition: "{{ upgrade_rest_partition }}"
      register: upgrade_steps
  rescue:
    - name: Forget what was noted of another cluster before
      ansible.builtin.set_fact:
        upgrade_rollback_note: ""

    # Before a way back, which takes the logs of a broken pod with it.
    - name: Keep what explains it
      ansible.builtin.include_role:
        name: robustmq.placement_center.evidence
        tasks_from: after_failure
      vars:
        evidence_namespace: "{{ upgrade_namespace }}"
        evidence_name: "{{ upgrade_name }}"
        evidence_profile: "{{ upgrade_profile }}"
        evidence_dest: "{{ upgrade_evidence_dest }}"
      when: upgrade_evidence | robustmq.placement_center.given(true) and not ansible_check_mode

    - name: Bring the members back, where that was asked for
      when: upgrade_on_failure == 'rollback' and upgrade_steps.state | default('') == 'held'
      block:
        - name: Bring them back
          robustmq.placement_center.pc_rollback:
            namespace: "{{ upgrade_namespace }}"
            name: "{{ upgrade_name }}"
            profile: "{{ upgrade_profile }}"
            stable_seconds: "{{ upgrade_stable_seconds | default(omit) }}"
            step_timeout: "{{ upgrade_step_timeout | default(omit) }}"
            wait_patience: "{{ upgrade_wait_patience | default(omit) }}"
            max_lag: "{{ upgrade_max_lag | default(omit) }}"
            min_free_percent: "{{ upgrade_min_free_percent }}"
            write_probe: "{{ upgrade_write_probe }}"
            pause_writes: "{{ upgrade_pause_writes | default(omit) }}"
            receipt_dest: "{{ upgrade_receipt_dest | default(omit) }}"
          register: upgrade_rolled_back

        - name: Note that they are back
          ansible.builtin.set_fact:
            upgrade_rollback_note: the members are back on the revision before
      rescue:
        - name: Note why they are not
          ansible.builtin.set_fact:
            upgrade_rollback_note: "the way back failed: {{ upgrade_rolled_back.msg | default('no reason was given') }}"

    - name: Say why it failed, the first reason first
      robustmq.placement_center.pc_summary:
        results: ["{{ upgrade_steps }}"]
        fail: "{{ [upgrade_steps.msg, upgrade_rollback_note, evidence_note | default('') if upgrade_evidence else ''] | select | join('; ') }}"
