---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Schedule a backup
  hosts: localhost
  gather_facts: false
  roles:
    - role: robustmq.placement_center.schedule
      vars:
        schedule_namespace: "{{ scenario_namespace }}"
        schedule_schedules: {backup: "15 3 29 2 *"}
        schedule_variables: {pc_keep_daily: 7}
