---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Record that the cluster is converted
  robustmq.placement_center.pc_apply:
    namespace: "{{ statefulset_namespace }}"
    name: "{{ statefulset_name }}"
    finish_conversion: true
  register: statefulset_converted
