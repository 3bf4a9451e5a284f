---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Scale from one member to three
  hosts: localhost
  gather_facts: false
  roles:
    - role: robustmq.placement_center.scale
      vars:
        scale_namespace: "{{ scenario_namespace }}"
        scale_stable_seconds: 1
        scale_replicas: 3
