---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Start each member once the previous member is a raft voter
  robustmq.placement_center.pc_apply:
    namespace: "{{ statefulset_namespace }}"
    name: "{{ statefulset_name }}"
    profile: "{{ statefulset_profile }}"
    wait_timeout: "{{ statefulset_wait_timeout }}"
    wait_patience: "{{ statefulset_wait_patience | default(omit) }}"
  register: statefulset_health  # a failure has the same facts as one of the next task
