---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Check that the deletion protection can be created
  robustmq.placement_center.pc_protect:
    namespace: "{{ statefulset_namespace }}"
    name: "{{ statefulset_name }}"
    users: "{{ statefulset_protect_users }}"
  when: statefulset_protect
