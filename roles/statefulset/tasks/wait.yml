---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Wait for the members and handle a failure
  block:
    - name: Select the steps that wait for the members
      ansible.builtin.include_tasks: "{{ statefulset_wait_step.0 }}.yml"
      # Each item carries the whole list. Otherwise Ansible merges the lists of several hosts and can reorder the steps.
      loop: "{{ statefulset_wait_steps | product([statefulset_wait_steps]) | list }}"
      loop_control:
        loop_var: statefulset_wait_step
        label: "{{ statefulset_wait_step.0 }}"
      vars:
        statefulset_wait_steps: >-
          {{ (['bootstrap'] if statefulset_applied.bootstrapping else []) + ['health'] }}
  rescue:
    - name: Collect a support bundle
      ansible.builtin.include_role:
        name: robustmq.placement_center.evidence
        tasks_from: after_failure
      vars:
        evidence_namespace: "{{ statefulset_namespace }}"
        evidence_name: "{{ statefulset_name }}"
        evidence_profile: "{{ statefulset_profile }}"
        evidence_dest: "{{ statefulset_evidence_dest }}"
      when: statefulset_evidence | robustmq.placement_center.given(true)

    - name: Fail with the original error
      robustmq.placement_center.pc_summary:
        results: ["{{ statefulset_health }}"]
        fail: "{{ [statefulset_health.msg, evidence_note | default('') if statefulset_evidence else ''] | select | join(' ') }}"
