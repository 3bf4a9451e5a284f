---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Wait for the members to start on their old volumes
  robustmq.placement_center.pc_health:
    namespace: "{{ restore_namespace }}"
    name: "{{ restore_name }}"
    profile: "{{ restore_profile }}"
    max_lag: "{{ restore_max_lag | default(_restore_max_lag) }}"
    wait_timeout: "{{ restore_step_timeout }}"
    wait_patience: 15
  register: restore_health
