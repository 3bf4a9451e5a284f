---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Run a broker
  hosts: localhost
  gather_facts: false
  roles:
    - role: robustmq.placement_center.broker
      vars:
        broker_namespace: "{{ scenario_namespace }}"
