---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Wake the members
  hosts: localhost
  gather_facts: false
  roles:
    - role: robustmq.placement_center.wake
      vars:
        wake_namespace: "{{ scenario_namespace }}"
        wake_stable_seconds: 1
