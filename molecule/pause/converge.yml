---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Pause all updates
  hosts: localhost
  gather_facts: false
  roles:
    - role: robustmq.placement_center.pause
      vars:
        pause_namespace: "{{ scenario_namespace }}"
