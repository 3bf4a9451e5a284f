---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Run the preflight check
  hosts: localhost
  gather_facts: false
  roles:
    - role: robustmq.placement_center.preflight
      vars:
        preflight_namespace: "{{ scenario_namespace }}"
        preflight_storage: {}
        preflight_config: {}
        preflight_statefulset: {image: "robustmq/placement-center:0.3.0"}
  post_tasks:
    - name: Assert that the check passes and plans to create the members
      ansible.builtin.assert:
        that: preflight_plan.actions | selectattr('kind', 'equalto', 'StatefulSet') | map(attribute='action') == ['create', 'record']
