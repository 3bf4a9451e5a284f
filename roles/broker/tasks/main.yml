---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Manage the broker and report the result
  block:
    - name: Select the tasks of the action
      ansible.builtin.include_tasks:
        file: >-
          {{ 'deploy' if broker_action | default('') | robustmq.placement_center.given('deploy') | lower == 'deploy'
             and not broker_node_off | default('') | robustmq.placement_center.given('') else 'operate' }}.yml
  always:
    - name: Save the outcome as a job artifact
      ansible.builtin.set_stats:
        aggregate: false
        data:
          placement_center_broker: >-
            {{ [broker_users_result | default({}), broker_result | default({})] | robustmq.placement_center.outcome(inventory_hostname) }}

    - name: Show the summary
      robustmq.placement_center.pc_summary:
        operation: broker
        namespace: "{{ broker_namespace }}"
        name: "{{ broker_name }}"
        results: ["{{ broker_users_result | default({}) }}", "{{ broker_result | default({}) }}"]
