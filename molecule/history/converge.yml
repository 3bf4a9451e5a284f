---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Show the revision history
  hosts: localhost
  gather_facts: false
  roles:
    - role: robustmq.placement_center.history
      vars:
        history_namespace: "{{ scenario_namespace }}"
  post_tasks:
    - name: Assert that there is one revision and all members run it
      ansible.builtin.assert:
        that: history_found.revisions | map(attribute='image') == ['robustmq/placement-center:0.3.0']
