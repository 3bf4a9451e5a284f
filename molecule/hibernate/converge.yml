---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Stop the members
  hosts: localhost
  gather_facts: false
  roles:
    - role: robustmq.placement_center.hibernate
      vars:
        hibernate_namespace: "{{ scenario_namespace }}"
        hibernate_stable_seconds: 1
