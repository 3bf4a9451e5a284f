---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs the role 'asked' and expects the reason code 'refused'. A role that collects a support bundle also has the code in its registered result.
- name: Run a request that must fail
  block:
    - name: Run the role
      ansible.builtin.include_role:
        name: robustmq.placement_center.{{ asked }}

    - name: Fail because the request was accepted
      ansible.builtin.fail:
        msg: "{{ asked }} did what it must refuse with {{ refused }}"
  rescue:
    - name: Assert the expected reason code
      ansible.builtin.assert:
        that: refused in [ansible_failed_result.reason | default(''), rollback_steps.reason | default('')]
        fail_msg: "{{ ansible_failed_result | to_json }}"
        quiet: true
