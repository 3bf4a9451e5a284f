---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Destroy the cluster
  hosts: localhost
  gather_facts: false
  roles:
    - role: robustmq.placement_center.destroy
      vars:
        destroy_namespace: "{{ scenario_namespace }}"
        destroy_confirm: placement-center
