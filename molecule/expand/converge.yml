---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Expand the PVCs
  hosts: localhost
  gather_facts: false
  roles:
    - role: robustmq.placement_center.expand
      vars:
        expand_namespace: "{{ scenario_namespace }}"
        expand_size: 2Gi
        expand_stable_seconds: 1
