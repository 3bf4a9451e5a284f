---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Check the MQTT service
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Send messages through the broker
      robustmq.placement_center.pc_health: {namespace: "{{ scenario_namespace }}", probe: true, min_free_percent: 0}
      register: health
      failed_when: not health.messages_flow
