---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Fence a member
  hosts: localhost
  gather_facts: false
  roles:
    - role: robustmq.placement_center.fence
      vars:
        fence_namespace: "{{ scenario_namespace }}"
        fence_stable_seconds: 1
        fence_ordinal: 2
