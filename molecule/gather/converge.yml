---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Move all raft leaders to one member
  hosts: localhost
  gather_facts: false
  roles:
    - role: robustmq.placement_center.gather
      vars:
        gather_namespace: "{{ scenario_namespace }}"
        gather_stable_seconds: 1
