---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Wait, and keep what explains it where that fails
  block:
    - name: Select the steps that wait for the members
      ansible.builtin.include_tasks: "{{ statefulset_wait_step }}.yml"
      loop: >-
        {{ (['bootstrap'] if statefulset_applied.bootstrapping else []) + ['health'] }}
      loop_control:
        loop_var: statefulset_wait_step
        extended: true  # without this, Ansible merges the lists of several hosts and can reorder the steps
  rescue:
    - name: Keep what explains it
      ansible.builtin.include_role:
        name: robustmq.placement_center.evidence
        tasks_from: after_failure
      vars:
        evidence_namespace: "{{ statefulset_namespace }}"
        evidence_name: "{{ statefulset_name }}"
        evidence_profile: "{{ statefulset_profile }}"
        evidence_dest: "{{ statefulset_evidence_dest }}"
      when: statefulset_evidence | robustmq.placement_center.given(true)

    - name: Say why it failed, the first reason first
      robustmq.placement_center.pc_summary:
        results: ["{{ statefulset_health }}"]
        fail: "{{ [statefulset_health.msg, evidence_note | default('') if statefulset_evidence else ''] | select | join('; ') }}"
