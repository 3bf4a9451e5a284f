# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Run RobustMQ
  hosts: localhost
  gather_facts: false
  roles:
    - role: robustmq.placement_center.storage
      when: pc_storage_class_managed | default(true) | bool
    - role: robustmq.placement_center.config
    - role: robustmq.placement_center.statefulset
    - role: robustmq.placement_center.broker
      # Check mode creates no members, and the broker's plan needs them.
      when: not (ansible_check_mode and 'StatefulSet' in created_kinds)
  vars:
    created_kinds: "{{ statefulset_applied.actions | selectattr('action', 'equalto', 'create') | map(attribute='kind') | list }}"
