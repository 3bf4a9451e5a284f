---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Recover a member's volume
  hosts: localhost
  gather_facts: false
  roles:
    - role: robustmq.placement_center.recover
      vars:
        recover_namespace: "{{ scenario_namespace }}"
        recover_stable_seconds: 1
        recover_confirm: placement-center
