---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Run a restore test
  hosts: localhost
  gather_facts: false
  roles:
    - role: robustmq.placement_center.drill
      vars:
        drill_namespace: "{{ scenario_namespace }}"
        drill_stable_seconds: 1
