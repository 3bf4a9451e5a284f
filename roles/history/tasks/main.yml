---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Show the revisions and report the result
  block:
    - name: Read the revisions
      robustmq.placement_center.pc_history:
        show: "{{ history_format | robustmq.placement_center.canonical('format') != 'json' }}"
        # make reference writes the remaining options of pc_history.
        namespace: "{{ history_namespace }}"
        name: "{{ history_name }}"
        profile: "{{ history_profile }}"
      register: history_found
  always:
    - name: Save the outcome as a job artifact
      ansible.builtin.set_stats:
        aggregate: false
        data:
          placement_center_history: "{{ [history_found | default({})] | robustmq.placement_center.outcome(inventory_hostname) }}"

    - name: Show the summary
      robustmq.placement_center.pc_summary:
        operation: history
        namespace: "{{ history_namespace }}"
        name: "{{ history_name }}"
        results: ["{{ history_found | default({}) }}"]
        data: "{{ {'history_found': history_found | default({})} if history_format | robustmq.placement_center.canonical('format') == 'json' else {} }}"
