---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Set up monitoring
  hosts: localhost
  gather_facts: false
  roles:
    - role: robustmq.placement_center.monitoring
      vars:
        monitoring_namespace: "{{ scenario_namespace }}"
        monitoring_dest: "{{ scenario_state }}/monitoring"
