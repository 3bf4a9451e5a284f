---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Apply the schedules and report the result
  block:
    - name: Create, update or delete the CronJobs and their accounts
      robustmq.placement_center.pc_schedule:
        # make reference writes the remaining options of pc_schedule.
        namespace: "{{ schedule_namespace }}"
        name: "{{ schedule_name }}"
        network_policy: "{{ schedule_network_policy | default(_schedule_network_policy) }}"
        http_clients: "{{ schedule_http_clients | default(_schedule_http_clients) }}"
        schedules: "{{ schedule_schedules | default(_schedule_schedules) }}"
        image: "{{ schedule_image | default(omit) }}"
        time_zone: "{{ schedule_time_zone | default(omit) }}"
        pushgateway_image: "{{ schedule_pushgateway_image | default(omit) }}"
        variables: "{{ schedule_variables | default(omit) }}"
      register: schedule_applied
  always:
    - name: Save the outcome as a job artifact
      ansible.builtin.set_stats:
        aggregate: false
        data:
          placement_center_schedule: "{{ [schedule_applied | default({})] | robustmq.placement_center.outcome(inventory_hostname) }}"

    - name: Show the summary
      robustmq.placement_center.pc_summary:
        operation: schedule
        namespace: "{{ schedule_namespace }}"
        name: "{{ schedule_name }}"
        results: ["{{ schedule_applied | default({}) }}"]
