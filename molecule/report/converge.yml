---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Create the report
  hosts: localhost
  gather_facts: false
  roles:
    - role: robustmq.placement_center.report
      vars:
        report_namespace: "{{ scenario_namespace }}"
        report_dest: "{{ scenario_state }}"
