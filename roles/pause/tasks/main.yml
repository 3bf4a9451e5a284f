---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Pause or resume updates and report the result
  block:
    - name: Set or remove the pause annotation
      robustmq.placement_center.pc_pause:
        paused: "{{ pause_on }}"
        # make reference writes the remaining options of pc_pause.
        namespace: "{{ pause_namespace }}"
        name: "{{ pause_name }}"
      register: pause_noted
  always:
    - name: Save the outcome as a job artifact
      ansible.builtin.set_stats:
        aggregate: false
        data:
          placement_center_pause: "{{ [pause_noted | default({})] | robustmq.placement_center.outcome(inventory_hostname) }}"

    - name: Show the summary
      robustmq.placement_center.pc_summary:
        operation: pause
        namespace: "{{ pause_namespace }}"
        name: "{{ pause_name }}"
        results: ["{{ pause_noted | default({}) }}"]
