---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs the request's role and expects its reason code. A role that collects a support bundle also has the code in its registered result.
- name: Run a request that must fail
  block:
    - name: Run the role
      ansible.builtin.include_role:
        name: robustmq.placement_center.{{ runs }}

    - name: Fail because the request was accepted
      ansible.builtin.fail:
        msg: "Role {{ runs }} succeeded, but should have failed with {{ reason }}"
  rescue:
    - name: Assert the expected reason code
      ansible.builtin.assert:
        that: reason in [ansible_failed_result.reason | default(''), rollback_steps.reason | default('')]
        fail_msg: "{{ ansible_failed_result | to_json }}"
        quiet: true
