---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Collect a support bundle
  hosts: localhost
  gather_facts: false
  roles:
    - role: robustmq.placement_center.evidence
      vars:
        evidence_namespace: "{{ scenario_namespace }}"
        evidence_dest: "{{ scenario_state }}/evidence"
