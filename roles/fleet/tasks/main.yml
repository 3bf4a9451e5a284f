---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Check all clusters and report the result  # noqa: run-once[task]
  run_once: true
  block:
    - name: Check the health of every cluster
      robustmq.placement_center.pc_fleet:
        # make reference writes the remaining options of pc_fleet.
        format: "{{ fleet_format }}"
        metrics_dest: "{{ fleet_metrics_dest }}"
      register: fleet_health
  always:
    - name: Save the outcome as a job artifact
      ansible.builtin.set_stats:
        aggregate: false
        data:
          placement_center_fleet: "{{ [fleet_health | default({})] | robustmq.placement_center.outcome(inventory_hostname) }}"

    - name: Show the summary
      robustmq.placement_center.pc_summary:
        operation: fleet
        results: ["{{ fleet_health | default({}) }}"]
