---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Roll back
  hosts: localhost
  gather_facts: false
  roles:
    - role: robustmq.placement_center.rollback
      vars:
        rollback_namespace: "{{ scenario_namespace }}"
        rollback_stable_seconds: 1
